package io.streamwright.porting;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.porting.before.DriverCases;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.commons.support.ReflectionSupport;

/** Runs tests that were written for Kafka Streams on it, then ports and compiles them, and runs them here. */
@Tag("slow")
final class PortedTestsTest {

    @TestFactory
    Stream<DynamicTest> testOfKafkaStreams_passesAfterThePortingCommand(@TempDir Path project) throws Exception {
        String source = Files.readString(Path.of("src/test/java/io/streamwright/porting/before/DriverCases.java"));
        Path file = Files.writeString(
                project.resolve("DriverCases.java"), source.replace("io.streamwright.porting.before", "ported"));
        assertThat(PortSources.run(List.of(project.toString()), System.out, System.err))
                .isZero();
        assertThat(file).content(StandardCharsets.UTF_8).doesNotContain("org.apache.kafka.streams");
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-d", project.toString(), file.toString()))
                .isZero();

        var loader = new URLClassLoader(
                new URL[] {project.toUri().toURL()}, getClass().getClassLoader());
        return Stream.of(DriverCases.class, loader.loadClass("ported.DriverCases"))
                .flatMap(cases -> Arrays.stream(cases.getMethods())
                        .filter(method -> method.getName().contains("_"))
                        .map(method -> DynamicTest.dynamicTest(cases.getPackageName() + " " + method.getName(), () -> {
                            try (var instance = (AutoCloseable) cases.getConstructor(Path.class)
                                    .newInstance(Files.createTempDirectory(project, "state"))) {
                                ReflectionSupport.invokeMethod(method, instance);
                            }
                        })));
    }
}
