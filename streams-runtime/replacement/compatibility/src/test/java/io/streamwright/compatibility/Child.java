package io.streamwright.compatibility;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ThrowingRunnable;

/** A process whose output goes to a file. */
record Child(Process process, Path logFile) implements AutoCloseable {
    static final Duration PATIENCE = Duration.ofMinutes(3);

    static Child start(Path directory, String name, List<String> command) throws IOException {
        Path log = Files.createTempFile(directory, name + "-", ".log");
        Process process = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        return new Child(process, log);
    }

    static int freePort() throws IOException {
        try (var socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        }
    }

    String log() {
        try {
            return Files.readString(logFile, StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Repeats a check until it passes, while the process lives. */
    void awaitThat(ThrowingRunnable check) {
        await("the process that logs to " + logFile)
                .atMost(PATIENCE)
                .pollInterval(Duration.ofMillis(300))
                .failFast(() -> !process.isAlive())
                .ignoreExceptionsInstanceOf(IOException.class)
                .untilAsserted(check);
    }

    void awaitSuccess() throws InterruptedException {
        assertThat(process.waitFor()).as("the exit status; see %s", logFile).isZero();
    }

    /** Sends SIGTERM, and waits for the end. */
    void stop() throws InterruptedException {
        process.destroy();
        assertThat(process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS))
                .as("the process has ended; see %s", logFile)
                .isTrue();
    }

    @Override
    public void close() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
        process.destroyForcibly().onExit().join();
    }
}
