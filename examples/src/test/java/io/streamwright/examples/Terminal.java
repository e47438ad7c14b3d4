package io.streamwright.examples;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.base.Splitter;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** {@code examples/run} in a child process, with the classes of this build. Closing it sends SIGKILL. */
public final class Terminal implements AutoCloseable {
    private final Process process;
    private final Path output;

    public Terminal(Path directory, String arguments) throws IOException {
        List<String> command =
                new ArrayList<>(List.of(Path.of("run").toAbsolutePath().toString()));
        command.addAll(Splitter.on(' ').splitToList(arguments));
        output = Files.createTempFile(directory, "output", ".txt");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        builder.environment().put("STREAMWRIGHT_CLASSPATH", System.getProperty("java.class.path"));
        builder.environment().put("STREAMWRIGHT_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1");
        // A killed process leaves RocksDB's native library behind.
        builder.environment()
                .put(
                        "ROCKSDB_SHAREDLIB_DIR",
                        Files.createTempDirectory(directory, "library").toString());
        process = builder.start();
    }

    public void type(String line) throws IOException {
        process.getOutputStream().write((line + "\n").getBytes(UTF_8));
        process.getOutputStream().flush();
    }

    public String output() throws IOException {
        return Files.readString(output);
    }

    public void awaitOutput(String text) {
        await().atMost(Duration.ofSeconds(90))
                .until(this::output, printed -> printed.contains(text) || !process.isAlive());
        assertThat(output).content(UTF_8).contains(text);
    }

    /** Sends SIGTERM, which has the effect of Ctrl-C, and waits for the process to exit. */
    public void stop() {
        process.destroy();
        await().atMost(Duration.ofSeconds(90)).until(() -> !process.isAlive());
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
