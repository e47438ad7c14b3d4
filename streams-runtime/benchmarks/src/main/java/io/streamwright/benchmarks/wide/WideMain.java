package io.streamwright.benchmarks.wide;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.streamwright.benchmarks.data.Json;
import io.streamwright.benchmarks.data.ResultDigest;
import io.streamwright.benchmarks.trial.Engine;
import io.streamwright.benchmarks.trial.Throughput;
import io.streamwright.benchmarks.trial.TrialMain;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;

/**
 * The main class of a measured JVM of the wide benchmark. Its argument is an {@link Engine}. Each line of its input is a {@link Cell} as JSON. A
 * {@link Row.Watched} program runs until a further line arrives.
 */
public final class WideMain {
    private static final Duration QUIET_INTERVAL = Duration.ofMillis(50);
    private static final double QUIET_CPU_SECONDS = 0.025;
    private static final int MAX_QUIET_INTERVALS = 20;

    private WideMain() {}

    public static void main(String[] args) throws Exception {
        Thread.setDefaultUncaughtExceptionHandler((_, failure) -> TrialMain.fail(failure));
        Engine engine = Engine.valueOf(args[0]);
        BlockingQueue<String> lines = new ArrayBlockingQueue<>(2);
        new Thread(() -> followDriver(lines), "watchdog").start();
        while (true) {
            Cell cell = Json.read(lines.take().getBytes(UTF_8), Cell.class);
            Reply reply = run(Row.named(cell.row(), engine), cell, lines);
            // The next cell is the other JVM's, and must not share the cores with this one's collector or compilers.
            System.gc();
            awaitQuiet();
            Path draft = Files.write(cell.directory().resolve("draft.json"), Json.write(reply));
            Files.move(draft, cell.replyFile(), StandardCopyOption.ATOMIC_MOVE);
        }
    }

    /** The input closes when the driver ends, even if it is killed. */
    private static void followDriver(BlockingQueue<String> lines) {
        new BufferedReader(new InputStreamReader(System.in, UTF_8)).lines().forEach(lines::add);
        Runtime.getRuntime().halt(1);
    }

    private static Reply run(Row row, Cell cell, BlockingQueue<String> lines) throws Exception {
        var stopwatch = new Stopwatch(cell.brokerPid());
        Tally results = row.model().newTally();
        if (row.family() == Family.START) {
            stopwatch.start();
        }
        Cost cost = switch (cell.baseline() ? row.baseline().orElseThrow() : row.program()) {
            case Row.Timed program -> program.run(cell, stopwatch, results);
            case Row.Watched program -> {
                try (var _ = program.start(cell, stopwatch)) {
                    lines.take();
                }
                yield stopwatch.startReading();
            }
        };
        return new Reply(cost, results.summary());
    }

    /** Waits until this JVM uses less than half a core, for at most a second. */
    public static void awaitQuiet() throws InterruptedException {
        long pid = ProcessHandle.current().pid();
        for (int interval = 0; interval < MAX_QUIET_INTERVALS; interval++) {
            double before = Throughput.cpuOf(pid);
            Thread.sleep(QUIET_INTERVAL);
            if (Throughput.cpuOf(pid) - before < QUIET_CPU_SECONDS) {
                return;
            }
        }
    }

    /**
     * The end of a cell.
     *
     * @param cost of a timed program; for a watched one, the reading at its start
     * @param results of a timed program; a watched one has its results in its output topic
     */
    public record Reply(Cost cost, ResultDigest.Summary results) {}
}
