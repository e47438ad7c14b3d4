<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>io.streamwright</groupId>
        <artifactId>streamwright-parent</artifactId>
        <version>0.1.0-SNAPSHOT</version>
        <relativePath>../../pom.xml</relativePath>
    </parent>

    <artifactId>benchmarks</artifactId>
    <name>Streamwright: benchmarks</name>

    <properties>
        <maven.deploy.skip>true</maven.deploy.skip>
        <maven.javadoc.skip>true</maven.javadoc.skip>
        <!-- The newest Flink for which there is a Kafka connector. -->
        <flink.version>2.2.1</flink.version>
        <kafka-streams.sources>${project.build.directory}/generated-sources/kafka-streams</kafka-streams.sources>
    </properties>

    <dependencies>
        <dependency>
            <groupId>io.streamwright</groupId>
            <artifactId>streams-runtime</artifactId>
        </dependency>
        <dependency>
            <groupId>io.streamwright</groupId>
            <artifactId>examples</artifactId>
            <version>${project.version}</version>
        </dependency>
        <dependency>
            <groupId>io.streamwright</groupId>
            <artifactId>harness</artifactId>
        </dependency>
        <dependency>
            <groupId>io.streamwright</groupId>
            <artifactId>streams-s3</artifactId>
            <version>${project.version}</version>
            <scope>runtime</scope>
        </dependency>
        <dependency>
            <groupId>com.google.guava</groupId>
            <artifactId>guava</artifactId>
        </dependency>
        <dependency>
            <groupId>com.fasterxml.jackson.core</groupId>
            <artifactId>jackson-databind</artifactId>
            <version>${jackson.version}</version>
        </dependency>
        <dependency>
            <groupId>org.apache.kafka</groupId>
            <artifactId>kafka-streams</artifactId>
        </dependency>
        <dependency>
            <groupId>org.apache.kafka</groupId>
            <artifactId>kafka-streams-test-utils</artifactId>
        </dependency>
        <!-- For the count of the methods that a record runs. -->
        <dependency>
            <groupId>org.ow2.asm</groupId>
            <artifactId>asm</artifactId>
            <version>9.11.1</version>
        </dependency>
        <dependency>
            <groupId>org.apache.flink</groupId>
            <artifactId>flink-streaming-java</artifactId>
            <version>${flink.version}</version>
        </dependency>
        <dependency>
            <groupId>org.apache.flink</groupId>
            <artifactId>flink-clients</artifactId>
            <version>${flink.version}</version>
        </dependency>
        <dependency>
            <groupId>org.apache.flink</groupId>
            <artifactId>flink-connector-base</artifactId>
            <version>${flink.version}</version>
        </dependency>
        <dependency>
            <groupId>org.apache.flink</groupId>
            <artifactId>flink-statebackend-rocksdb</artifactId>
            <version>${flink.version}</version>
        </dependency>
        <dependency>
            <groupId>org.apache.flink</groupId>
            <artifactId>flink-connector-kafka</artifactId>
            <version>5.0.0-2.2</version>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <!-- The class path that examples/run runs with. -->
            <plugin>
                <artifactId>maven-dependency-plugin</artifactId>
                <executions>
                    <execution>
                        <id>write-class-path</id>
                        <phase>process-classes</phase>
                        <goals>
                            <goal>build-classpath</goal>
                        </goals>
                        <configuration>
                            <includeScope>runtime</includeScope>
                            <outputFile>${project.build.directory}/run.classpath</outputFile>
                        </configuration>
                    </execution>
                    <!-- Flink's connector calls internals of the Kafka client that it was released with. -->
                    <execution>
                        <id>copy-flink-kafka-clients</id>
                        <phase>process-classes</phase>
                        <goals>
                            <goal>copy</goal>
                        </goals>
                        <configuration>
                            <artifact>org.apache.kafka:kafka-clients:4.2.0</artifact>
                            <outputDirectory>${project.build.directory}/flink</outputDirectory>
                            <stripVersion>true</stripVersion>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <!-- Ports the topologies to Kafka Streams, so that both libraries run the same code. -->
            <plugin>
                <artifactId>maven-antrun-plugin</artifactId>
                <executions>
                    <execution>
                        <id>port-to-kafka-streams</id>
                        <phase>generate-sources</phase>
                        <goals>
                            <goal>run</goal>
                        </goals>
                        <configuration>
                            <target>
                                <copy todir="${kafka-streams.sources}/io/streamwright/benchmarks/kafkastreams" encoding="UTF-8">
                                    <fileset dir="${project.build.sourceDirectory}/io/streamwright/benchmarks/dsl"/>
                                    <filterchain>
                                        <tokenfilter>
                                            <replacestring from="benchmarks.dsl" to="benchmarks.kafkastreams"/>
                                            <replacestring from="kstream.SessionWindow;" to="kstream.internals.SessionWindow;"/>
                                            <replaceregex pattern="(runtime\.)?StreamsApp" replace="KafkaStreams" flags="g"/>
                                            <replaceregex pattern="io\.streamwright\.(?!benchmarks)(testing\.)?" replace="org.apache.kafka.streams."/>
                                        </tokenfilter>
                                    </filterchain>
                                </copy>
                            </target>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <artifactId>maven-compiler-plugin</artifactId>
                <executions>
                    <execution>
                        <id>default-compile</id>
                        <configuration>
                            <compileSourceRoots>
                                <root>${project.build.sourceDirectory}</root>
                                <root>${kafka-streams.sources}</root>
                            </compileSourceRoots>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>
</project>
