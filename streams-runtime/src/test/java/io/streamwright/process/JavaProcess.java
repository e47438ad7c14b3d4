package io.streamwright.process;

import io.streamwright.testing.LongRuns;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A process that runs a class of the tests, on the class path of this one, until it is killed. */
public final class JavaProcess {
    /** Bounds the lifetime, so that a test waiting for output cannot hang. */
    private static final long LIFETIME_SECONDS = LongRuns.choose(120, 600, 600);

    private final Process process;
    private final BufferedReader output;

    private JavaProcess(Process process) {
        this.process = process;
        this.output = process.inputReader(StandardCharsets.UTF_8);
    }

    /**
     * Returns a builder for the process.
     *
     * @param home a directory of its own; others that are started when it has ended may have the same
     */
    public static ProcessBuilder prepare(Path home, Class<?> main, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "-Xmx256m",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-BytecodeVerificationRemote", // shortens the start
                "-cp",
                System.getProperty("java.class.path"),
                main.getName()));
        command.addAll(List.of(arguments));
        ProcessBuilder prepared = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
        // RocksDB unpacks its library there, 15 MB, which one that is killed cannot delete: the next one does.
        prepared.environment()
                .put("ROCKSDB_SHAREDLIB_DIR", Files.createDirectories(home).toString());
        return prepared;
    }

    /** Starts a process; see {@link #prepare}. */
    public static JavaProcess start(Path home, Class<?> main, String... arguments) throws IOException {
        Process process = prepare(home, main, arguments).start();
        CompletableFuture.delayedExecutor(LIFETIME_SECONDS, TimeUnit.SECONDS).execute(process::destroyForcibly);
        return new JavaProcess(process);
    }

    public long pid() {
        return process.pid();
    }

    /** Returns the next line that it prints; null if it is dead. */
    public String readLine() throws IOException {
        return output.readLine();
    }

    /** Kills the process, like {@code kill -9}, and returns its unread output. */
    public List<String> kill() throws IOException, InterruptedException {
        process.toHandle().destroyForcibly(); // unlike the process itself, it leaves its output readable
        process.waitFor();
        return output.lines().toList();
    }

    /**
     * Kills the process once it has printed {@code lineCount} lines, and returns them.
     *
     * @throws IllegalStateException if it exits first
     */
    public List<String> killAfter(int lineCount) throws IOException, InterruptedException {
        List<String> lines = new ArrayList<>();
        while (lines.size() < lineCount) {
            String line = readLine();
            if (line == null) {
                throw new IllegalStateException("the process ended with " + process.waitFor() + " behind " + lines);
            }
            lines.add(line);
        }
        kill();
        return lines;
    }
}
