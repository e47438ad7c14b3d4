package io.streamwright.benchmarks;

import com.google.common.base.Splitter;
import io.streamwright.benchmarks.data.Json;
import io.streamwright.benchmarks.trial.Engine;
import io.streamwright.benchmarks.trial.Trial;
import io.streamwright.benchmarks.trial.TrialMain;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The measured JVM, as the driver sees it. Closing it sends SIGKILL. */
final class TrialProcess implements AutoCloseable {
    private static final int SHOWN_LOG_LINES = 60;
    private static final String LOG_FILE = "engine.log";

    private final List<Trial> trials;
    private final Path logFile;
    private final Process process;

    /** Starts a JVM that runs trials of one engine, one after the other. */
    TrialProcess(List<Trial> trials, List<String> jvmOptions) throws IOException {
        this.trials = trials;
        Trial trial = trials.get(0);
        logFile = trial.directory().resolve(LOG_FILE);
        List<String> options = new ArrayList<>(jvmOptions);
        if (trial.mode() == Trial.Mode.FAILING) {
            options.addFirst("-Dorg.slf4j.simpleLogger.defaultLogLevel=off");
        }
        List<String> files = new ArrayList<>();
        for (Trial each : trials) {
            files.add(Files.write(each.directory().resolve("trial.json"), Json.write(each))
                    .toString());
        }
        process = start(trial.engine(), trial.directory(), options, TrialMain.class, files);
    }

    /** Starts a JVM that gets its work through {@link #send}. */
    TrialProcess(Engine engine, Path directory, List<String> jvmOptions, Class<?> main, List<String> arguments)
            throws IOException {
        trials = List.of();
        logFile = directory.resolve(LOG_FILE);
        process = start(engine, directory, jvmOptions, main, arguments);
    }

    private static Process start(
            Engine engine, Path directory, List<String> jvmOptions, Class<?> main, List<String> arguments)
            throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.add("--enable-native-access=ALL-UNNAMED");
        command.addAll(List.of("-XX:+ExitOnOutOfMemoryError", "-Djava.io.tmpdir=" + directory));
        // Compiler threads that end would take their CPU time out of the figures.
        command.add("-XX:-UseDynamicNumberOfCompilerThreads");
        command.addAll(jvmOptions);
        command.addAll(List.of("-cp", classPath(engine), main.getName()));
        command.addAll(arguments);
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve(LOG_FILE).toFile())
                .start();
    }

    /** Flink needs its own fork of RocksDB, and its own Kafka client, which the build puts beside our classes. */
    private static String classPath(Engine engine) {
        List<String> entries =
                new ArrayList<>(Splitter.on(File.pathSeparator).splitToList(System.getProperty("java.class.path")));
        if (engine.isFlink()) {
            removeJar(entries, "rocksdbjni");
            removeJar(entries, "kafka-clients");
            entries.add(Path.of(entries.get(0))
                    .resolveSibling("flink/kafka-clients.jar")
                    .toString());
        } else {
            removeJar(entries, "frocksdbjni");
        }
        return String.join(File.pathSeparator, entries);
    }

    private static void removeJar(List<String> classPath, String artifact) {
        classPath.removeIf(entry -> new File(entry).getName().startsWith(artifact + "-"));
    }

    long pid() {
        return process.pid();
    }

    /** Ends a trial of mode {@link Trial.Mode#DRIVEN}. */
    void requestResult() throws IOException {
        send(new byte[0]);
    }

    /** Writes a line to the JVM's standard input. */
    void send(byte[] line) throws IOException {
        process.getOutputStream().write(line);
        process.getOutputStream().write('\n');
        process.getOutputStream().flush();
    }

    <T> T awaitResult(Class<T> type) throws IOException, InterruptedException {
        return awaitResults(type).get(0);
    }

    /** Returns the result of each trial, in order. */
    <T> List<T> awaitResults(Class<T> type) throws IOException, InterruptedException {
        long limitSeconds = trials.stream()
                .mapToLong(trial -> 90 + 10L * trial.seconds() + trial.input().records() / 100_000)
                .sum();
        if (!process.waitFor(limitSeconds, TimeUnit.SECONDS)) {
            throw failure("no result after " + limitSeconds + " s");
        }
        requireNoFailure();
        List<T> results = new ArrayList<>();
        for (Trial trial : trials) {
            results.add(Json.read(Files.readAllBytes(trial.resultFile()), type));
        }
        return results;
    }

    void requireNoFailure() throws IOException {
        if (!process.isAlive() && process.exitValue() != 0) {
            throw failure("exit code " + process.exitValue());
        }
    }

    /** Returns an exception that quotes the end of the JVM's log. */
    IllegalStateException failure(String problem) throws IOException {
        List<String> log = Files.readAllLines(logFile);
        return new IllegalStateException(problem + "; the log ends with:\n"
                + String.join("\n", log.subList(Math.max(0, log.size() - SHOWN_LOG_LINES), log.size())));
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
