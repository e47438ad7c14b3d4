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

    <artifactId>streamwright-replacement</artifactId>
    <packaging>pom</packaging>
    <name>Streamwright: replacement jars</name>
    <description>Streamwright's classes under the names of Kafka Streams</description>

    <modules>
        <module>library</module>
        <module>test-utils</module>
        <module>inspector</module>
        <module>jdbc</module>
        <module>opentelemetry</module>
        <module>s3</module>
        <module>compatibility</module>
    </modules>

    <properties>
        <asm.version>9.11.1</asm.version>
        <!-- These modules' tests need the finished jars, so Surefire runs them all in the integration-test phase. -->
        <groups>any() | none()</groups>
        <skipITs>true</skipITs>
    </properties>

    <build>
        <pluginManagement>
            <plugins>
                <plugin>
                    <artifactId>maven-surefire-plugin</artifactId>
                    <configuration>
                        <skipTests>${skipTests}</skipTests>
                    </configuration>
                </plugin>
                <!-- Without this, a second build would relocate the result of the first. -->
                <plugin>
                    <artifactId>maven-jar-plugin</artifactId>
                    <configuration>
                        <forceCreation>true</forceCreation>
                    </configuration>
                </plugin>
                <!-- Each module declares the artifacts that it relocates as optional, so that its users do not inherit them. -->
                <plugin>
                    <artifactId>maven-shade-plugin</artifactId>
                    <version>3.6.2</version>
                    <executions>
                        <execution>
                            <goals>
                                <goal>shade</goal>
                            </goals>
                        </execution>
                    </executions>
                    <configuration>
                        <createDependencyReducedPom>false</createDependencyReducedPom>
                        <transformers>
                            <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
                            <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer"/>
                        </transformers>
                        <relocations>
                            <!-- The first match applies. A pattern is a prefix of the class name. -->
                            <relocation>
                                <pattern>io.streamwright.runtime.StreamsApp</pattern>
                                <shadedPattern>org.apache.kafka.streams.KafkaStreams</shadedPattern>
                            </relocation>
                            <relocation>
                                <pattern>io.streamwright.testing.TestRecord</pattern>
                                <shadedPattern>org.apache.kafka.streams.test.TestRecord</shadedPattern>
                            </relocation>
                            <relocation>
                                <pattern>io.streamwright.testing.MockProcessorContext</pattern>
                                <shadedPattern>org.apache.kafka.streams.processor.api.MockProcessorContext</shadedPattern>
                            </relocation>
                            <relocation>
                                <pattern>io.streamwright.testing.LegacyMockProcessorContext</pattern>
                                <shadedPattern>org.apache.kafka.streams.processor.MockProcessorContext</shadedPattern>
                            </relocation>
                            <!-- What Kafka Streams keeps in internal packages, although programs use it. -->
                            <relocation>
                                <pattern>io.streamwright.kstream.</pattern>
                                <shadedPattern>org.apache.kafka.streams.kstream.internals.</shadedPattern>
                                <includes>
                                    <include>io.streamwright.kstream.TimeWindow</include>
                                    <include>io.streamwright.kstream.SessionWindow</include>
                                    <include>io.streamwright.kstream.UnlimitedWindow</include>
                                    <include>io.streamwright.kstream.WindowedSerializer</include>
                                </includes>
                            </relocation>
                            <relocation>
                                <pattern>io.streamwright.state.StateStoreProvider</pattern>
                                <shadedPattern>org.apache.kafka.streams.state.internals.StateStoreProvider</shadedPattern>
                            </relocation>
                            <relocation>
                                <pattern>io.streamwright.DefaultKafkaClientSupplier</pattern>
                                <shadedPattern>org.apache.kafka.streams.processor.internals.DefaultKafkaClientSupplier</shadedPattern>
                            </relocation>
                            <relocation>
                                <pattern>io.streamwright.store.rocksdb.StoreTableConfig</pattern>
                                <shadedPattern>org.apache.kafka.streams.state.internals.BlockBasedTableConfigWithAccessibleCache</shadedPattern>
                            </relocation>
                            <relocation>
                                <pattern>io.streamwright.dsl.TableWithSerdes</pattern>
                                <shadedPattern>org.apache.kafka.streams.kstream.internals.KTableImpl</shadedPattern>
                            </relocation>
                            <!-- The thin layer. -->
                            <relocation>
                                <pattern>io.streamwright.replacement.AutoOffsetResetInternal</pattern>
                                <shadedPattern>org.apache.kafka.streams.internals.AutoOffsetResetInternal</shadedPattern>
                            </relocation>
                            <relocation>
                                <pattern>io.streamwright.replacement.EnumTopology</pattern>
                                <shadedPattern>org.apache.kafka.streams.Topology</shadedPattern>
                            </relocation>
                            <relocation>
                                <pattern>io.streamwright.replacement.state.</pattern>
                                <shadedPattern>org.apache.kafka.streams.state.internals.</shadedPattern>
                            </relocation>
                            <relocation>
                                <pattern>io.streamwright.replacement.processor.</pattern>
                                <shadedPattern>org.apache.kafka.streams.processor.internals.</shadedPattern>
                            </relocation>
                            <relocation>
                                <pattern>io.streamwright.replacement.kstream.</pattern>
                                <shadedPattern>org.apache.kafka.streams.kstream.internals.</shadedPattern>
                            </relocation>
                            <relocation>
                                <pattern>io.streamwright.replacement.errors.</pattern>
                                <shadedPattern>org.apache.kafka.streams.errors.internals.</shadedPattern>
                            </relocation>
                            <!-- KafkaStreams and the test driver take their packages with them, which keeps package-private access. -->
                            <relocation>
                                <pattern>io.streamwright.runtime.</pattern>
                                <shadedPattern>org.apache.kafka.streams.</shadedPattern>
                                <excludes>
                                    <exclude>%regex[io/streamwright/runtime/[a-z]+/.*]</exclude>
                                </excludes>
                            </relocation>
                            <relocation>
                                <pattern>io.streamwright.testing.</pattern>
                                <shadedPattern>org.apache.kafka.streams.</shadedPattern>
                            </relocation>
                            <relocation>
                                <pattern>io.streamwright.</pattern>
                                <shadedPattern>org.apache.kafka.streams.</shadedPattern>
                            </relocation>
                        </relocations>
                    </configuration>
                </plugin>
            </plugins>
        </pluginManagement>
    </build>

    <profiles>
        <!-- Not in the default build, because it downloads another version of Kafka. -->
        <profile>
            <id>kafka-suite</id>
            <modules>
                <module>kafka-suite</module>
            </modules>
        </profile>
        <!-- Each jar gets the relocated sources of its originals, and their Javadoc as it is. -->
        <profile>
            <id>release</id>
            <properties>
                <maven.javadoc.skip>true</maven.javadoc.skip>
            </properties>
            <build>
                <pluginManagement>
                    <plugins>
                        <plugin>
                            <artifactId>maven-shade-plugin</artifactId>
                            <configuration>
                                <createSourcesJar>true</createSourcesJar>
                                <shadeSourcesContent>true</shadeSourcesContent>
                            </configuration>
                        </plugin>
                    </plugins>
                </pluginManagement>
                <plugins>
                    <plugin>
                        <artifactId>maven-dependency-plugin</artifactId>
                        <executions>
                            <execution>
                                <id>unpack-javadoc</id>
                                <phase>prepare-package</phase>
                                <goals>
                                    <goal>unpack-dependencies</goal>
                                </goals>
                                <configuration>
                                    <classifier>javadoc</classifier>
                                    <includeGroupIds>io.streamwright</includeGroupIds>
                                    <excludeArtifactIds>streamwright-kafka-streams</excludeArtifactIds>
                                    <includeScope>compile</includeScope>
                                    <excludeTransitive>true</excludeTransitive>
                                    <useSubDirectoryPerArtifact>true</useSubDirectoryPerArtifact>
                                    <outputDirectory>${project.build.directory}/javadoc</outputDirectory>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                    <plugin>
                        <artifactId>maven-jar-plugin</artifactId>
                        <executions>
                            <execution>
                                <id>attach-javadoc</id>
                                <goals>
                                    <goal>jar</goal>
                                </goals>
                                <configuration>
                                    <classifier>javadoc</classifier>
                                    <classesDirectory>${project.build.directory}/javadoc</classesDirectory>
                                    <skipIfEmpty>true</skipIfEmpty>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                </plugins>
            </build>
        </profile>
    </profiles>
</project>
