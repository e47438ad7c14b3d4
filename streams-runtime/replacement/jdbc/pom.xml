<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>io.streamwright</groupId>
        <artifactId>streamwright-replacement</artifactId>
        <version>0.1.0-SNAPSHOT</version>
    </parent>

    <artifactId>streamwright-kafka-streams-jdbc</artifactId>
    <name>Streamwright: JDBC sink for the replacement jar</name>

    <dependencies>
        <dependency>
            <groupId>io.streamwright</groupId>
            <artifactId>streamwright-kafka-streams</artifactId>
            <version>${project.version}</version>
        </dependency>
        <dependency>
            <groupId>io.streamwright</groupId>
            <artifactId>streams-jdbc</artifactId>
            <version>${project.version}</version>
            <optional>true</optional>
        </dependency>
    </dependencies>

    <build>
        <plugins>
            <plugin>
                <artifactId>maven-shade-plugin</artifactId>
                <configuration>
                    <artifactSet>
                        <includes>
                            <include>io.streamwright:streams-jdbc</include>
                        </includes>
                    </artifactSet>
                    <filters>
                        <filter>
                            <artifact>io.streamwright:streams-jdbc</artifact>
                            <excludes>
                                <exclude>module-info.class</exclude>
                                <exclude>META-INF/MANIFEST.MF</exclude>
                            </excludes>
                        </filter>
                    </filters>
                </configuration>
            </plugin>
        </plugins>
    </build>
</project>
