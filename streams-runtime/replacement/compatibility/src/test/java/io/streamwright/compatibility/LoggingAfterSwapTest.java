package io.streamwright.compatibility;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.streams.errors.LogAndContinueProcessingExceptionHandler;
import org.apache.kafka.streams.errors.internals.DefaultErrorHandlerContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Lets Maven resolve an application's dependencies. SLF4J 1.7 and 2.0 ignore each other's providers. */
@Tag("process")
final class LoggingAfterSwapTest {
    /** With this checkout as a module and a dependency of type pom, nothing has to be built or installed. */
    private static final String POM = """
            <project>
                <modelVersion>4.0.0</modelVersion>
                <groupId>test</groupId><artifactId>application</artifactId><version>1</version>
                <packaging>pom</packaging>
                <modules><module>CHECKOUT</module></modules>
                <dependencies>
                    <dependency>
                        <groupId>io.streamwright</groupId><artifactId>streamwright-kafka-streams</artifactId>
                        <version>STREAMWRIGHT</version><type>pom</type>
                    </dependency>
                    <dependency>
                        <groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId>
                        <version>LOGBACK</version>
                    </dependency>
                </dependencies>
                <build><plugins><plugin>
                    <artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version>
                    <configuration><outputFile>classpath</outputFile><includeTypes>jar</includeTypes></configuration>
                    <executions><execution>
                        <phase>validate</phase><goals><goal>build-classpath</goal></goals>
                    </execution></executions>
                </plugin></plugins></build>
            </project>
            """;

    @TempDir
    Path project;

    @ParameterizedTest
    @ValueSource(strings = {"1.2.13", "1.5.38"})
    void replacementIsDeclaredBeforeLogback_warningsAreLogged(String logback) throws Exception {
        Path checkout = project.toRealPath().relativize(Path.of("../../..").toRealPath());
        Files.writeString(
                project.resolve("pom.xml"),
                POM.replace("LOGBACK", logback)
                        .replace("STREAMWRIGHT", System.getProperty("replacement.version"))
                        .replace("CHECKOUT", checkout.toString()));
        run("mvn", "-B", "-Dmaven.repo.local=" + Jars.path("repository"), "-pl", ":application", "-am", "validate");
        String classPath = String.join(
                File.pathSeparator,
                Path.of(Application.class
                                .getProtectionDomain()
                                .getCodeSource()
                                .getLocation()
                                .toURI())
                        .toString(),
                Jars.path("replacement.library").toString(),
                Files.readString(project.resolve("classpath")));

        String log = run(
                Jars.path("java.home").resolve("bin/java").toString(), "-cp", classPath, Application.class.getName());

        assertThat(log).contains("WARN", "a bad record").doesNotContain("SLF4J");
    }

    private String run(String... command) throws Exception {
        try (Child child = Child.start(project, "child", List.of(command))) {
            int status = child.process().waitFor();
            assertThat(status).as("the exit status after %s", child.log()).isZero();
            return child.log();
        }
    }

    static final class Application {
        private Application() {}

        public static void main(String[] arguments) {
            var handler = new LogAndContinueProcessingExceptionHandler();
            handler.configure(Map.of());
            var context = new DefaultErrorHandlerContext(null, "in", 0, 0, null, "node", null, 0, null, null);
            handler.handleError(context, null, new IllegalStateException("a bad record"));
        }
    }
}
