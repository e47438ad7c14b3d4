package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.process.JavaProcess;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An application that fails in a process without an SLF4J provider. */
@Tag("process")
final class FailureWithoutLoggingTest {
    @Test
    void failureWithoutAnSlf4jProvider_isPrintedToStandardError(@TempDir Path directory) throws Exception {
        Path errors = directory.resolve("stderr");
        ProcessBuilder command = JavaProcess.prepare(directory, FailingApp.class, directory.toString());
        String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> !entry.contains("slf4j-simple"))
                .collect(Collectors.joining(File.pathSeparator));
        command.command().set(command.command().indexOf("-cp") + 1, classPath);

        Process process = command.redirectError(errors.toFile()).start();
        try {
            assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
        } finally {
            process.destroyForcibly();
        }

        assertThat(Files.readString(errors))
                .containsOnlyOnce("application app failed (add an SLF4J provider")
                .contains("topic=in partition=0 offset=0", "NumberFormatException");
    }

    static final class FailingApp {
        private FailingApp() {}

        public static void main(String[] arguments) {
            AppHarness harness = new AppHarness(Path.of(arguments[0]));
            harness.createTopic("in", 1);
            harness.write("in", "key", "no number");
            StreamsBuilder builder = new StreamsBuilder();
            builder.<String, String>stream("in")
                    .filter((key, value) -> Integer.parseInt(value) > 0)
                    .to("out");
            harness.app(builder.build(), harness.settings()).start();
        }
    }
}
