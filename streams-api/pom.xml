<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>io.streamwright</groupId>
        <artifactId>streamwright-parent</artifactId>
        <version>0.1.0-SNAPSHOT</version>
    </parent>

    <artifactId>streams-api</artifactId>
    <name>Streamwright: API</name>

    <properties>
        <module.name>io.streamwright</module.name>
        <forkCount>2</forkCount>
        <!-- Not in a junit-platform.properties, which the runtime's tests would find beside their own. -->
        <jqwik.options>-Djqwik.tries.default=30 -Djqwik.reporting.onlyfailures=true</jqwik.options>
    </properties>

    <dependencies>
        <dependency>
            <groupId>org.apache.kafka</groupId>
            <artifactId>kafka-clients</artifactId>
        </dependency>
        <!-- Its Options stand in RocksDBConfigSetter, and nowhere else. -->
        <dependency>
            <groupId>org.rocksdb</groupId>
            <artifactId>rocksdbjni</artifactId>
        </dependency>
        <dependency>
            <groupId>org.slf4j</groupId>
            <artifactId>slf4j-api</artifactId>
        </dependency>
        <!-- For JsonSerde only. -->
        <dependency>
            <groupId>com.fasterxml.jackson.core</groupId>
            <artifactId>jackson-databind</artifactId>
            <version>${jackson.version}</version>
            <optional>true</optional>
        </dependency>
        <dependency>
            <groupId>com.google.guava</groupId>
            <artifactId>guava</artifactId>
        </dependency>
        <dependency>
            <groupId>org.apache.kafka</groupId>
            <artifactId>kafka-streams</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.apache.kafka</groupId>
            <artifactId>kafka-streams-test-utils</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.slf4j</groupId>
            <artifactId>slf4j-simple</artifactId>
            <scope>test</scope>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <artifactId>maven-source-plugin</artifactId>
            </plugin>
            <plugin>
                <artifactId>maven-javadoc-plugin</artifactId>
                <configuration>
                    <sourceFileIncludes>
                        <include>io/streamwright/*.java</include>
                        <include>io/streamwright/errors/*.java</include>
                        <include>io/streamwright/json/*.java</include>
                        <include>io/streamwright/kstream/*.java</include>
                        <include>io/streamwright/processor/**/*.java</include>
                        <include>io/streamwright/query/*.java</include>
                        <include>io/streamwright/sink/*.java</include>
                        <include>io/streamwright/state/*.java</include>
                    </sourceFileIncludes>
                </configuration>
            </plugin>
            <!-- Only an installation needs the Javadoc jar. The default execution would run before it is made. -->
            <plugin>
                <artifactId>maven-install-plugin</artifactId>
                <executions>
                    <execution>
                        <id>default-install</id>
                        <phase>none</phase>
                    </execution>
                    <execution>
                        <id>install-with-javadoc</id>
                        <goals>
                            <goal>install</goal>
                        </goals>
                    </execution>
                </executions>
            </plugin>
            <!-- The fixtures of the differential tests, which the runtime's tests use too. -->
            <plugin>
                <artifactId>maven-jar-plugin</artifactId>
                <executions>
                    <execution>
                        <id>test-fixtures</id>
                        <goals>
                            <goal>test-jar</goal>
                        </goals>
                        <configuration>
                            <!-- Also without tests, as the runtime refers to it in any case. -->
                            <skip>false</skip>
                            <includes>
                                <include>io/streamwright/dsl/fixture/**</include>
                            </includes>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
            <!-- Ports each fixture to Kafka Streams as Kafka<Name>, so that both libraries run the same code. -->
            <plugin>
                <artifactId>maven-antrun-plugin</artifactId>
                <executions>
                    <execution>
                        <id>add-module-descriptor</id>
                        <phase>package</phase>
                    </execution>
                    <execution>
                        <id>port-to-kafka-streams</id>
                        <phase>generate-test-sources</phase>
                        <goals>
                            <goal>run</goal>
                        </goals>
                        <configuration>
                            <skip>${maven.test.skip}</skip>
                            <target>
                                <copy todir="${project.build.directory}/generated-test-sources/kafka-streams" encoding="UTF-8">
                                    <fileset dir="${project.build.testSourceDirectory}"
                                             includes="**/fixture/*Topologies.java,**/fixture/RecordingStores.java"/>
                                    <regexpmapper from="(.*)/(.*)" to="\1/Kafka\2" handledirsep="true"/>
                                    <filterchain>
                                        <tokenfilter>
                                            <replaceregex pattern="\b(([A-Z]\w*)?Topologies|RecordingStores)\b" replace="Kafka\1" flags="g"/>
                                            <replaceregex pattern="io\.streamwright\.(?!dsl)" replace="org.apache.kafka.streams."/>
                                            <replacestring from="kstream.SessionWindow;" to="kstream.internals.SessionWindow;"/>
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
                        <id>default-testCompile</id>
                        <configuration>
                            <compileSourceRoots>
                                <root>${project.build.testSourceDirectory}</root>
                                <root>${project.build.directory}/generated-test-sources/kafka-streams</root>
                            </compileSourceRoots>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>
</project>
