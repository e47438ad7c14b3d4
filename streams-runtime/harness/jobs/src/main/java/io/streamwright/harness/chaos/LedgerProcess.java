package io.streamwright.harness.chaos;

import io.streamwright.examples.ledger.LedgerJob;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/** A ledger, {@link Shop} or {@link Tally} in a child process, which is killed at JVM shutdown. Confined to the thread that started it. */
final class LedgerProcess implements AutoCloseable {
    static final String JAVA =
            Path.of(System.getProperty("java.home"), "bin", "java").toString();

    /** Options for fast startup, since the process is restarted often. */
    private static final List<String> JVM_OPTIONS = List.of("-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");

    private static final Duration EXIT_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration STOP = Duration.ofMinutes(2);

    private final Process process;
    private final ChildOutput output;
    private final Thread atExit;
    private final long startNanos = System.nanoTime();

    private LedgerProcess(Process process, ChildOutput output) {
        this.process = process;
        this.output = output;
        this.atExit = new Thread(this::sendKill, "kill-ledger-at-exit");
    }

    /**
     * Starts a main class, which is the first of the arguments.
     *
     * @param directory the directory for the output file, {@code <name>.log}
     */
    static LedgerProcess start(
            Path home,
            LedgerBuild build,
            List<String> arguments,
            Optional<String> databaseUrl,
            Path directory,
            String name)
            throws IOException {
        List<String> command = new ArrayList<>();
        command.add(JAVA);
        command.add("--enable-native-access=ALL-UNNAMED");
        command.addAll(JVM_OPTIONS);
        command.addAll(List.of("-Dstreamwright.home=" + home, "-cp", build.classPath()));
        command.addAll(arguments);
        command.addAll(build.options());
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment().compute(LedgerJob.DATABASE_VARIABLE, (variable, inherited) -> databaseUrl.orElse(null));
        return start(builder, line -> line.contains("transactions"), directory, name);
    }

    /** Starts any command, whose progress lines {@code isReport} recognizes. */
    static LedgerProcess start(ProcessBuilder builder, Predicate<String> isReport, Path directory, String name)
            throws IOException {
        // A killed process leaves RocksDB's 15 MB native library behind. In a fixed directory, the next one replaces
        // it.
        Path library = Files.createDirectories(directory.resolve(name + "-library"));
        builder.environment().put("ROCKSDB_SHAREDLIB_DIR", library.toString());
        Process process = builder.redirectErrorStream(true).start();
        LedgerProcess started = new LedgerProcess(process, new ChildOutput(isReport));
        Runtime.getRuntime().addShutdownHook(started.atExit);
        Path log = directory.resolve(name + ".log");
        Thread reader =
                new Thread(() -> started.output.readAll(process.inputReader(), log), "ledger-output-" + process.pid());
        reader.setDaemon(true);
        reader.start();
        return started;
    }

    /** Waits for the moment, and returns whether the process still runs then. */
    boolean await(KillMoment moment, Duration timeout) throws InterruptedException {
        return (moment.duringStart() || awaitWork(timeout))
                && !process.waitFor(moment.delay().toMillis(), TimeUnit.MILLISECONDS);
    }

    /**
     * Waits for the first progress line; returns false if the process exits first.
     *
     * @throws IllegalStateException on timeout
     */
    boolean awaitWork(Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (!output.reported().await(100, TimeUnit.MILLISECONDS)) {
            if (!process.isAlive()) {
                return false;
            }
            if (System.nanoTime() > deadline) {
                throw new IllegalStateException(
                        "the ledger's process " + process.pid() + " did not start processing within "
                                + timeout.toSeconds() + " s; its last output: " + lastOutput());
            }
        }
        return true;
    }

    long pid() {
        return process.pid();
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /** Sends SIGTERM, waits for the process to exit, and returns whether it shut down cleanly. */
    boolean stop() throws InterruptedException {
        sendStop();
        awaitEnd(STOP);
        return output.tail().contains(LedgerJob.STOPPED);
    }

    void sendStop() {
        process.toHandle().destroy();
    }

    /** Kills the process with SIGKILL and waits until it is gone. */
    void kill() throws InterruptedException {
        sendKill();
        awaitEnd(EXIT_TIMEOUT);
    }

    /** Uses the handle because {@link Process#destroyForcibly} would close the output before it is fully read. */
    private void sendKill() {
        process.toHandle().destroyForcibly();
    }

    /**
     * Waits for the process to exit, and returns its exit code.
     *
     * @throws IllegalStateException on timeout
     */
    int awaitEnd(Duration timeout) throws InterruptedException {
        if (!process.waitFor(timeout.toMillis(), TimeUnit.MILLISECONDS)
                || !output.ended().await(EXIT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)) {
            throw new IllegalStateException("the ledger's process " + process.pid() + " did not stop within "
                    + timeout.toSeconds() + " s; its last output: " + lastOutput());
        }
        return process.exitValue();
    }

    /** Returns how long ago the process was started. */
    double ageSeconds() {
        return (System.nanoTime() - startNanos) / 1e9;
    }

    /** Returns the latest progress line, if any. */
    Optional<String> lastReport() {
        return output.lastReport();
    }

    /** Returns the last lines of output. */
    String lastOutput() {
        return String.join(System.lineSeparator(), output.tail());
    }

    @Override
    public void close() {
        sendKill();
        Runtime.getRuntime().removeShutdownHook(atExit);
    }
}
