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

    <artifactId>harness</artifactId>
    <name>Streamwright: harness</name>
    <description>Local brokers and databases for tests, benchmarks and examples</description>

    <properties>
        <maven.deploy.skip>true</maven.deploy.skip>
        <maven.javadoc.skip>true</maven.javadoc.skip>
        <!-- The broker that tests and examples start, and the file that receives its class path. -->
        <kafka.broker.version>${kafka.version}</kafka.broker.version>
        <kafka.broker.file>${project.build.outputDirectory}/io/streamwright/harness/broker/broker.classpath</kafka.broker.file>
    </properties>

    <dependencies>
        <dependency>
            <groupId>org.apache.kafka</groupId>
            <artifactId>kafka-clients</artifactId>
        </dependency>
        <dependency>
            <groupId>com.google.guava</groupId>
            <artifactId>guava</artifactId>
        </dependency>
        <dependency>
            <groupId>org.slf4j</groupId>
            <artifactId>slf4j-api</artifactId>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <!-- A Kafka broker and its tools are dependencies of this plugin, which keeps them off the project's class path. -->
            <plugin>
                <artifactId>maven-antrun-plugin</artifactId>
                <dependencies>
                    <dependency>
                        <groupId>org.apache.kafka</groupId>
                        <artifactId>kafka_2.13</artifactId>
                        <version>${kafka.broker.version}</version>
                    </dependency>
                    <dependency>
                        <groupId>org.apache.kafka</groupId>
                        <artifactId>kafka-tools</artifactId>
                        <version>${kafka.broker.version}</version>
                    </dependency>
                    <dependency>
                        <groupId>org.slf4j</groupId>
                        <artifactId>slf4j-api</artifactId>
                        <version>${slf4j.version}</version>
                    </dependency>
                    <dependency>
                        <groupId>org.slf4j</groupId>
                        <artifactId>slf4j-simple</artifactId>
                        <version>${slf4j.version}</version>
                    </dependency>
                </dependencies>
                <executions>
                    <execution>
                        <id>write-broker-class-path</id>
                        <phase>generate-resources</phase>
                        <goals>
                            <goal>run</goal>
                        </goals>
                        <configuration>
                            <target>
                                <pathconvert property="broker.classpath" refid="maven.plugin.classpath"/>
                                <echo file="${kafka.broker.file}" message="${broker.classpath}" encoding="UTF-8"/>
                            </target>
                        </configuration>
                    </execution>
                    <execution>
                        <id>name-failed-tests-at-exit</id>
                        <phase>process-test-classes</phase>
                        <goals>
                            <goal>run</goal>
                        </goals>
                        <configuration>
                            <target>
                                <taskdef name="name-failed-tests" classname="io.streamwright.harness.FailedTests" classpath="${project.build.outputDirectory}"/>
                                <name-failed-tests/>
                            </target>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>

    <profiles>
        <!-- Only a twin run of the chaos job fetches Kafka Streams. -->
        <profile>
            <id>with-kafka-streams</id>
            <activation>
                <property>
                    <name>kafka.part</name>
                    <value>streams</value>
                </property>
            </activation>
            <build>
                <plugins>
                    <plugin>
                        <artifactId>maven-antrun-plugin</artifactId>
                        <dependencies>
                            <dependency>
                                <groupId>org.apache.kafka</groupId>
                                <artifactId>kafka-streams</artifactId>
                                <version>${kafka.broker.version}</version>
                            </dependency>
                        </dependencies>
                    </plugin>
                </plugins>
            </build>
        </profile>
    </profiles>
</project>
