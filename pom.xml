<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd"
         child.project.url.inherit.append.path="false">
    <modelVersion>4.0.0</modelVersion>

    <groupId>io.streamwright</groupId>
    <artifactId>streamwright-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <packaging>pom</packaging>
    <name>Streamwright</name>
    <description>Exactly-once stream processing on an embedded log or on Apache Kafka</description>

    <licenses>
        <license>
            <name>Apache-2.0</name>
            <url>https://www.apache.org/licenses/LICENSE-2.0</url>
        </license>
    </licenses>

    <!-- The releaser supplies these values; see docs/internals/releasing.md. -->
    <url>${release.url}</url>
    <scm child.scm.url.inherit.append.path="false" child.scm.connection.inherit.append.path="false">
        <url>${release.url}</url>
        <connection>scm:git:${release.url}.git</connection>
    </scm>
    <developers>
        <developer>
            <name>${release.developer}</name>
            <email>${release.email}</email>
        </developer>
    </developers>

    <modules>
        <module>streams-runtime/harness</module>
        <module>streams-api</module>
        <module>streams-runtime</module>
        <module>streams-runtime/bom</module>
        <module>streams-runtime/cli</module>
        <module>streams-runtime/inspector</module>
        <module>streams-runtime/jdbc</module>
        <module>streams-runtime/opentelemetry</module>
        <module>streams-runtime/s3</module>
        <module>streams-runtime/replacement</module>
        <module>examples</module>
        <module>streams-runtime/harness/jobs</module>
    </modules>

    <properties>
        <maven.compiler.release>25</maven.compiler.release>
        <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
        <!-- Set on the command line to leave tests out; named here so that other plugins can read it. -->
        <maven.test.skip>false</maven.test.skip>
        <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
        <javadoc.phase>install</javadoc.phase>

        <kafka.version>4.4.0</kafka.version>
        <rocksdb.version>11.14.0</rocksdb.version>
        <slf4j.version>2.0.20</slf4j.version>
        <guava.version>33.8.0-jre</guava.version>
        <jackson.version>2.23.1</jackson.version>
        <jspecify.version>1.0.1</jspecify.version>
        <sqlite.version>3.55.0.0</sqlite.version>
        <postgresql.version>42.7.15</postgresql.version>
        <mariadb.version>4.0.0</mariadb.version>
        <hikari.version>7.1.0</hikari.version>
        <aws.version>2.61.10</aws.version>
        <micrometer.version>1.18.1</micrometer.version>
        <opentelemetry.version>1.69.1</opentelemetry.version>
        <opentelemetry.agent.version>2.34.0</opentelemetry.agent.version>

        <!-- The inspector's libraries. -->
        <elk.version>0.12.1</elk.version>
        <prometheus.version>1.10.0</prometheus.version>
        <uplot.version>1.6.30</uplot.version>
        <xbase.version>2.45.0</xbase.version>

        <!-- The oldest versions that an application's BOM may choose; see docs/start/environments.md. -->
        <kafka.oldest.version>3.9.1</kafka.oldest.version>
        <guava.oldest.version>30.1-jre</guava.oldest.version>
        <slf4j.oldest.version>1.7.36</slf4j.oldest.version>

        <junit.version>6.1.3</junit.version>
        <!-- From 1.10 on, jqwik has a clause that restricts who may use it. -->
        <jqwik.version>1.9.3</jqwik.version>
        <assertj.version>3.27.7</assertj.version>
        <awaitility.version>4.4.1</awaitility.version>
        <archunit.version>1.5.1</archunit.version>

        <errorprone.version>2.54.0</errorprone.version>
        <nullaway.version>0.14.4</nullaway.version>
        <!-- Disabled checks:
             ArrayRecordComponent: bytes of records and batches travel as arrays; they are handed over, never compared.
             CanIgnoreReturnValueSuggester: what is configured by chained calls returns itself, without an annotation.
             InlineMeSuggester, DoNotCallSuggester: would put another library's annotations on the public API. -->
        <errorprone.off>-Xep:ArrayRecordComponent:OFF -Xep:CanIgnoreReturnValueSuggester:OFF -Xep:InlineMeSuggester:OFF -Xep:DoNotCallSuggester:OFF</errorprone.off>
        <palantir-java-format.version>2.103.0</palantir-java-format.version>

        <!-- Surefire runs the quick tests, in "mvn test". Failsafe runs those with one of these tags, in "mvn verify". -->
        <integration.tags>slow | process | broker</integration.tags>
        <groups>!(${integration.tags})</groups>
        <skipTests>false</skipTests>
        <skipQuickTests>${skipTests}</skipQuickTests>
        <!-- Failsafe does not read skipTests. -->
        <skipITs>${skipTests}</skipITs>
        <maven.test.redirectTestOutputToFile>true</maven.test.redirectTestOutputToFile>
        <quick.totalsOnly>true</quick.totalsOnly>
        <jqwik.options/>
        <!-- Tests are too short to repay the optimizing compiler. Without it, the default code cache is too small for a fork.
             The initial sizes save the full collections that growing would take. Only Linux knows the last option. -->
        <surefire.argLine>-Xms1g -Xmx1g -XX:MetaspaceSize=256m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=160m -XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages</surefire.argLine>
    </properties>

    <dependencyManagement>
        <dependencies>
            <dependency>
                <groupId>io.streamwright</groupId>
                <artifactId>streams-api</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.streamwright</groupId>
                <artifactId>streams-runtime</artifactId>
                <version>${project.version}</version>
            </dependency>
            <dependency>
                <groupId>io.streamwright</groupId>
                <artifactId>harness</artifactId>
                <version>${project.version}</version>
            </dependency>

            <dependency>
                <groupId>org.apache.kafka</groupId>
                <artifactId>kafka-clients</artifactId>
                <version>${kafka.version}</version>
            </dependency>
            <!-- One RocksDB for us and for Kafka Streams, the oracle of the tests, which asks for 10.1.3. -->
            <dependency>
                <groupId>org.rocksdb</groupId>
                <artifactId>rocksdbjni</artifactId>
                <version>${rocksdb.version}</version>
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
            <dependency>
                <groupId>com.google.guava</groupId>
                <artifactId>guava</artifactId>
                <version>${guava.version}</version>
            </dependency>
            <dependency>
                <groupId>org.jspecify</groupId>
                <artifactId>jspecify</artifactId>
                <version>${jspecify.version}</version>
            </dependency>

            <dependency>
                <groupId>org.junit</groupId>
                <artifactId>junit-bom</artifactId>
                <version>${junit.version}</version>
                <type>pom</type>
                <scope>import</scope>
            </dependency>
            <dependency>
                <groupId>net.jqwik</groupId>
                <artifactId>jqwik</artifactId>
                <version>${jqwik.version}</version>
            </dependency>
            <dependency>
                <groupId>org.assertj</groupId>
                <artifactId>assertj-core</artifactId>
                <version>${assertj.version}</version>
            </dependency>
            <dependency>
                <groupId>org.awaitility</groupId>
                <artifactId>awaitility</artifactId>
                <version>${awaitility.version}</version>
            </dependency>
            <dependency>
                <groupId>com.tngtech.archunit</groupId>
                <artifactId>archunit-junit6</artifactId>
                <version>${archunit.version}</version>
            </dependency>
            <dependency>
                <groupId>org.apache.kafka</groupId>
                <artifactId>kafka-streams</artifactId>
                <version>${kafka.version}</version>
            </dependency>
            <dependency>
                <groupId>org.apache.kafka</groupId>
                <artifactId>kafka-streams-test-utils</artifactId>
                <version>${kafka.version}</version>
            </dependency>
        </dependencies>
    </dependencyManagement>

    <dependencies>
        <dependency>
            <groupId>org.jspecify</groupId>
            <artifactId>jspecify</artifactId>
        </dependency>
        <dependency>
            <groupId>org.junit.jupiter</groupId>
            <artifactId>junit-jupiter</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>net.jqwik</groupId>
            <artifactId>jqwik</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.assertj</groupId>
            <artifactId>assertj-core</artifactId>
            <scope>test</scope>
        </dependency>
        <dependency>
            <groupId>org.awaitility</groupId>
            <artifactId>awaitility</artifactId>
            <scope>test</scope>
        </dependency>
    </dependencies>

    <build>
        <pluginManagement>
            <plugins>
                <plugin>
                    <artifactId>maven-clean-plugin</artifactId>
                    <version>3.5.0</version>
                </plugin>
                <plugin>
                    <artifactId>maven-resources-plugin</artifactId>
                    <version>3.5.0</version>
                </plugin>
                <plugin>
                    <artifactId>maven-jar-plugin</artifactId>
                    <version>3.5.1</version>
                </plugin>
                <plugin>
                    <artifactId>maven-install-plugin</artifactId>
                    <version>3.2.0</version>
                </plugin>
                <plugin>
                    <artifactId>maven-deploy-plugin</artifactId>
                    <version>3.2.0</version>
                </plugin>
                <plugin>
                    <artifactId>maven-site-plugin</artifactId>
                    <version>3.22.0</version>
                </plugin>
                <plugin>
                    <artifactId>maven-dependency-plugin</artifactId>
                    <version>3.11.0</version>
                </plugin>
                <plugin>
                    <artifactId>maven-source-plugin</artifactId>
                    <version>3.5.0</version>
                    <executions>
                        <execution>
                            <id>attach-sources</id>
                            <goals>
                                <goal>jar-no-fork</goal>
                            </goals>
                        </execution>
                    </executions>
                </plugin>
                <plugin>
                    <artifactId>maven-javadoc-plugin</artifactId>
                    <version>3.12.0</version>
                    <executions>
                        <execution>
                            <id>attach-javadoc</id>
                            <phase>${javadoc.phase}</phase>
                            <goals>
                                <goal>jar</goal>
                            </goals>
                            <configuration>
                                <legacyMode>true</legacyMode>
                                <!-- Only public packages are documented, but they refer to the others. -->
                                <additionalOptions>-sourcepath "${project.build.sourceDirectory}"</additionalOptions>
                                <detectOfflineLinks>false</detectOfflineLinks>
                                <doclint>none</doclint>
                                <use>false</use>
                                <quiet>true</quiet>
                                <additionalJOption>-J-XX:TieredStopAtLevel=1</additionalJOption>
                            </configuration>
                        </execution>
                    </executions>
                </plugin>
                <!-- Writes a pom that has no parent and no variables. -->
                <plugin>
                    <groupId>org.codehaus.mojo</groupId>
                    <artifactId>flatten-maven-plugin</artifactId>
                    <version>1.10.2</version>
                    <configuration>
                        <flattenMode>ossrh</flattenMode>
                        <updatePomFile>true</updatePomFile>
                        <outputDirectory>${project.build.directory}</outputDirectory>
                    </configuration>
                    <executions>
                        <execution>
                            <id>flatten</id>
                            <phase>package</phase>
                            <goals>
                                <goal>flatten</goal>
                            </goals>
                        </execution>
                    </executions>
                </plugin>
                <plugin>
                    <artifactId>maven-antrun-plugin</artifactId>
                    <version>3.2.0</version>
                    <executions>
                        <!-- Only the jar gets a module descriptor, so that compilation and tests stay on the class path. -->
                        <execution>
                            <id>add-module-descriptor</id>
                            <goals>
                                <goal>run</goal>
                            </goals>
                            <configuration>
                                <target>
                                    <property name="out" value="${project.build.directory}/module-descriptor"/>
                                    <delete dir="${out}"/>
                                    <mkdir dir="${out}"/>
                                    <javac srcdir="src/main/module" destdir="${out}" release="${maven.compiler.release}" includeantruntime="false">
                                        <modulepath>
                                            <restrict>
                                                <path refid="maven.runtime.classpath"/>
                                                <type type="file"/>
                                            </restrict>
                                        </modulepath>
                                        <compilerarg value="--patch-module"/>
                                        <compilerarg value="${module.name}=${project.build.outputDirectory}"/>
                                        <compilerarg value="-Xlint:-module,-requires-transitive-automatic"/>
                                    </javac>
                                    <!-- Ant reads this format as local time, which is what a jar stores. -->
                                    <zip destfile="${project.build.directory}/${project.build.finalName}.jar" basedir="${out}" update="true" modificationtime="01/01/2026 12:00 AM"/>
                                </target>
                            </configuration>
                        </execution>
                    </executions>
                </plugin>
                <plugin>
                    <artifactId>maven-surefire-plugin</artifactId>
                    <version>3.7.0</version>
                    <configuration>
                        <argLine>--enable-native-access=ALL-UNNAMED ${surefire.argLine} ${jqwik.options}</argLine>
                        <trimStackTrace>false</trimStackTrace>
                        <systemPropertyVariables>
                            <jqwik.database>${project.build.directory}/jqwik-database-${surefire.forkNumber}</jqwik.database>
                        </systemPropertyVariables>
                        <skipTests>${skipQuickTests}</skipTests>
                        <statelessTestsetInfoReporter>
                            <disable>${quick.totalsOnly}</disable>
                        </statelessTestsetInfoReporter>
                    </configuration>
                </plugin>
                <!-- Tags select its tests, not class names, so that one class can have tests in both tiers. -->
                <plugin>
                    <artifactId>maven-failsafe-plugin</artifactId>
                    <version>3.7.0</version>
                    <configuration>
                        <argLine>--enable-native-access=ALL-UNNAMED ${surefire.argLine} ${jqwik.options}</argLine>
                        <trimStackTrace>false</trimStackTrace>
                        <systemPropertyVariables>
                            <jqwik.database>${project.build.directory}/jqwik-database-${surefire.forkNumber}</jqwik.database>
                        </systemPropertyVariables>
                        <includes>
                            <include>**/*Test.java</include>
                        </includes>
                        <groups>${integration.tags}</groups>
                        <classesDirectory>${project.build.outputDirectory}</classesDirectory>
                        <useModulePath>false</useModulePath>
                    </configuration>
                </plugin>
                <plugin>
                    <artifactId>maven-compiler-plugin</artifactId>
                    <version>3.16.0</version>
                    <configuration>
                        <parameters>true</parameters>
                        <showWarnings>true</showWarnings>
                    </configuration>
                </plugin>
                <plugin>
                    <artifactId>maven-enforcer-plugin</artifactId>
                    <version>3.8.0</version>
                </plugin>
                <plugin>
                    <groupId>com.diffplug.spotless</groupId>
                    <artifactId>spotless-maven-plugin</artifactId>
                    <version>3.12.0</version>
                    <configuration>
                        <java>
                            <!-- It also removes unused imports. -->
                            <palantirJavaFormat>
                                <version>${palantir-java-format.version}</version>
                                <formatJavadoc>false</formatJavadoc>
                            </palantirJavaFormat>
                            <importOrder>
                                <order>\#|,</order>
                            </importOrder>
                            <trimTrailingWhitespace/>
                            <endWithNewline/>
                        </java>
                        <!-- Only what changed since the last run is formatted again. -->
                        <upToDateChecking>
                            <enabled>true</enabled>
                        </upToDateChecking>
                    </configuration>
                </plugin>
            </plugins>
        </pluginManagement>
        <plugins>
            <plugin>
                <artifactId>maven-failsafe-plugin</artifactId>
                <executions>
                    <execution>
                        <goals>
                            <goal>integration-test</goal>
                            <goal>verify</goal>
                        </goals>
                    </execution>
                </executions>
            </plugin>
            <plugin>
                <artifactId>maven-enforcer-plugin</artifactId>
                <executions>
                    <execution>
                        <id>require-java-and-maven</id>
                        <goals>
                            <goal>enforce</goal>
                        </goals>
                        <configuration>
                            <rules>
                                <requireJavaVersion>
                                    <version>[25,)</version>
                                    <message>Streamwright needs a JDK 25 or later: point JAVA_HOME to one.</message>
                                </requireJavaVersion>
                                <requireMavenVersion>
                                    <version>[3.10,)</version>
                                    <message>Streamwright is built with Maven 3.10 or later.</message>
                                </requireMavenVersion>
                            </rules>
                        </configuration>
                    </execution>
                </executions>
            </plugin>
        </plugins>
    </build>

    <profiles>
        <!-- Not in the default build, because it downloads Apache Flink. -->
        <profile>
            <id>benchmarks</id>
            <modules>
                <module>streams-runtime/benchmarks</module>
            </modules>
        </profile>
        <!-- Not in the default build, because it downloads the serdes of a schema registry. -->
        <profile>
            <id>registry</id>
            <modules>
                <module>examples/avro</module>
            </modules>
        </profile>
        <!-- A test that -Dtest names runs once, whichever tier it is in, and prints to the console. -->
        <profile>
            <id>named-tests</id>
            <activation>
                <property>
                    <name>test</name>
                </property>
            </activation>
            <properties>
                <groups>any() | none()</groups>
                <skipITs>true</skipITs>
                <maven.test.redirectTestOutputToFile>false</maven.test.redirectTestOutputToFile>
                <quick.totalsOnly>false</quick.totalsOnly>
            </properties>
        </profile>
        <!-- The scripts build with -Dquick, in a directory that other Maven runs leave alone. -->
        <profile>
            <id>quick</id>
            <activation>
                <property>
                    <name>quick</name>
                </property>
            </activation>
            <build>
                <directory>${project.basedir}/target/quick</directory>
            </build>
        </profile>
        <!-- With the goal deploy, writes the signed artifacts to target/release. It uploads and installs nothing. -->
        <profile>
            <id>release</id>
            <properties>
                <altDeploymentRepository>release::file:${maven.multiModuleProjectDirectory}/target/release</altDeploymentRepository>
                <maven.install.skip>true</maven.install.skip>
                <javadoc.phase>package</javadoc.phase>
            </properties>
            <build>
                <plugins>
                    <plugin>
                        <artifactId>maven-enforcer-plugin</artifactId>
                        <executions>
                            <execution>
                                <id>require-release-metadata</id>
                                <goals>
                                    <goal>enforce</goal>
                                </goals>
                                <configuration>
                                    <rules>
                                        <requireProperty>
                                            <property>release.url</property>
                                            <message>Set -Drelease.url; see docs/internals/releasing.md.</message>
                                        </requireProperty>
                                        <requireProperty>
                                            <property>release.developer</property>
                                            <message>Set -Drelease.developer; see docs/internals/releasing.md.</message>
                                        </requireProperty>
                                        <requireProperty>
                                            <property>release.email</property>
                                            <message>Set -Drelease.email; see docs/internals/releasing.md.</message>
                                        </requireProperty>
                                    </rules>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                    <plugin>
                        <artifactId>maven-source-plugin</artifactId>
                    </plugin>
                    <plugin>
                        <artifactId>maven-javadoc-plugin</artifactId>
                    </plugin>
                    <plugin>
                        <groupId>org.codehaus.mojo</groupId>
                        <artifactId>flatten-maven-plugin</artifactId>
                    </plugin>
                    <plugin>
                        <artifactId>maven-gpg-plugin</artifactId>
                        <version>3.2.8</version>
                        <executions>
                            <execution>
                                <id>sign</id>
                                <goals>
                                    <goal>sign</goal>
                                </goals>
                            </execution>
                        </executions>
                    </plugin>
                </plugins>
            </build>
        </profile>
        <!-- JUnit's launcher, for .ci/test. -->
        <profile>
            <id>console</id>
            <dependencies>
                <dependency>
                    <groupId>org.junit.platform</groupId>
                    <artifactId>junit-platform-console</artifactId>
                    <scope>test</scope>
                </dependency>
            </dependencies>
        </profile>
        <!-- Fatal warnings, Error Prone, NullAway and the format check. It has a directory of its own, so that it
             never takes a class that was compiled without the checks. -->
        <profile>
            <id>checked</id>
            <build>
                <directory>${project.basedir}/target/checked</directory>
                <plugins>
                    <plugin>
                        <artifactId>maven-compiler-plugin</artifactId>
                        <configuration>
                            <annotationProcessorPaths>
                                <path>
                                    <groupId>com.google.errorprone</groupId>
                                    <artifactId>error_prone_core</artifactId>
                                    <version>${errorprone.version}</version>
                                </path>
                                <path>
                                    <groupId>com.uber.nullaway</groupId>
                                    <artifactId>nullaway</artifactId>
                                    <version>${nullaway.version}</version>
                                </path>
                            </annotationProcessorPaths>
                        </configuration>
                        <executions>
                            <execution>
                                <id>default-compile</id>
                                <configuration>
                                    <compilerArgs>
                                        <!-- processing: no annotation processor claims our annotations.
                                             classfile: jars of others refer to annotations that they do not ship. -->
                                        <arg>-Xlint:all,-processing,-classfile</arg>
                                        <arg>-Werror</arg>
                                        <arg>-XDcompilePolicy=simple</arg>
                                        <arg>--should-stop=ifError=FLOW</arg>
                                        <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                                        <arg>-Xplugin:ErrorProne ${errorprone.off} -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:JSpecifyMode=true</arg>
                                    </compilerArgs>
                                </configuration>
                            </execution>
                            <execution>
                                <id>default-testCompile</id>
                                <configuration>
                                    <compilerArgs>
                                        <!-- serial, try: anonymous exceptions and unused resources are normal in a test. -->
                                        <arg>-Xlint:all,-processing,-classfile,-serial,-try</arg>
                                        <arg>-Werror</arg>
                                        <arg>-XDcompilePolicy=simple</arg>
                                        <arg>--should-stop=ifError=FLOW</arg>
                                        <!-- Tests pass null on purpose: NullAway stays out. -->
                                        <arg>-Xplugin:ErrorProne ${errorprone.off} -Xep:NullAway:OFF</arg>
                                    </compilerArgs>
                                </configuration>
                            </execution>
                        </executions>
                    </plugin>
                    <plugin>
                        <groupId>com.diffplug.spotless</groupId>
                        <artifactId>spotless-maven-plugin</artifactId>
                        <executions>
                            <execution>
                                <id>check-format</id>
                                <phase>verify</phase>
                                <goals>
                                    <goal>check</goal>
                                </goals>
                            </execution>
                        </executions>
                    </plugin>
                </plugins>
            </build>
        </profile>
    </profiles>
</project>
