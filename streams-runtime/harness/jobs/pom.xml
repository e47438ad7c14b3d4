<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
    <modelVersion>4.0.0</modelVersion>

    <parent>
        <groupId>io.streamwright</groupId>
        <artifactId>streamwright-parent</artifactId>
        <version>0.1.0-SNAPSHOT</version>
        <relativePath>../../../pom.xml</relativePath>
    </parent>

    <artifactId>harness-jobs</artifactId>
    <name>Streamwright: chaos and broker jobs</name>

    <properties>
        <maven.deploy.skip>true</maven.deploy.skip>
        <maven.javadoc.skip>true</maven.javadoc.skip>
    </properties>

    <!-- examples/run adds only this module and the harness to the class path of the examples. -->
    <dependencies>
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
            <artifactId>examples</artifactId>
            <version>${project.version}</version>
            <type>test-jar</type>
            <scope>test</scope>
        </dependency>
    </dependencies>
</project>
