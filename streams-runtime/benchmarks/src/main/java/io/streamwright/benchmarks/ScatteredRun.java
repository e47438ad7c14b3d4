package io.streamwright.benchmarks;

import static com.google.common.base.Verify.verify;

import io.streamwright.benchmarks.data.Amounts;
import io.streamwright.benchmarks.data.Dataset;
import io.streamwright.benchmarks.data.Input;
import io.streamwright.benchmarks.data.Pipeline;
import io.streamwright.benchmarks.trial.Feed;
import io.streamwright.benchmarks.trial.Footprint;
import io.streamwright.benchmarks.trial.Throughput;
import io.streamwright.benchmarks.trial.Trial;
import io.streamwright.benchmarks.trial.TrialProgress;
import io.streamwright.examples.Console;
import io.streamwright.log.TopicReader;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.LogProviders;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Drives one trial of scattered updates on a large state, from its loading to the restart after SIGKILL.
 *
 * <p>The rows are running sums with 1,000 random bytes each. A trial takes four steps:
 *
 * <ul>
 *   <li>The application creates all rows in key order, which needs little compaction.
 *   <li>The driver sends 3 million updates of random rows ({@code --scale} changes their number). The first quarter is the warm-up.
 *   <li>The measurement lasts until nine tenths are committed. Then the JVM is killed at full load.
 *   <li>A new JVM starts on the same directory, and finishes the input. {@code kill -9, s} runs from its launch until each partition has a new
 *       committed result. Kafka Streams first rebuilds its stores, unless {@code enable.transactional.statestores} is set.
 * </ul>
 *
 * <p>A profiler must write its file while this JVM runs, since it is killed. The peak RSS includes the first step. The page cache is not
 * limited, so the files may fit into memory. The broker does not compact the changelog, because that work would fall into the measurement by
 * chance. A state of 10 GB needs about 35 GB of disk.
 */
final class ScatteredRun {
    /** Keeps the broker from compacting the loaded rows at some point of the measurement. */
    static final Map<String, String> SETTINGS = Map.of("topic.min.cleanable.dirty.ratio", "1");

    private static final int UPDATES = 3_000_000;

    /** Gives each partition input after the kill, even if it had run ahead of the others. */
    private static final int UPDATES_AFTER_KILL = 1_000;

    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    /** Long enough to rebuild the state from its changelog. */
    private static final Duration MAX_STALL = Duration.ofMinutes(20);

    private final Testbed testbed;
    private final Trial trial;
    private final LogAdmin topics;
    private final Feed feed;

    private ScatteredRun(Testbed testbed, Trial trial, LogAdmin topics, Feed feed) {
        this.testbed = testbed;
        this.trial = trial;
        this.topics = topics;
        this.feed = feed;
    }

    static Input input(int stateMegabytes, int scalePercent) {
        int rows = stateMegabytes * (1_000_000 / Amounts.ROW_BYTES);
        return new Input(Pipeline.SCATTERED, rows + UPDATES / 100 * scalePercent + UPDATES_AFTER_KILL, 4, rows);
    }

    static Cost measure(Testbed testbed, Trial trial, Console console) throws IOException, InterruptedException {
        try (EngineLog log = LogProviders.open(trial.address(), Map.of());
                Feed feed = new Feed(trial)) {
            Cost cost = new ScatteredRun(testbed, trial, log.topics(), feed).run(console);
            testbed.check(trial, trial.input().records());
            return cost;
        }
    }

    private Cost run(Console console) throws IOException, InterruptedException {
        int rows = trial.input().keys();
        int updates = trial.input().records() - UPDATES_AFTER_KILL - rows;
        BacklogCost loaded;
        BacklogCost measured;
        write(0, rows);
        long launchNanos = System.nanoTime();
        try (TrialProcess process = testbed.launch(trial)) {
            loaded = awaitCommitted(rows, process, launchNanos);
            write(rows, rows + updates);
            BacklogCost warm = awaitCommitted(rows + updates / 4, process, launchNanos);
            console.err().println(trial.engine() + ": measuring process " + process.pid() + " from " + Instant.now());
            // The last tenth keeps the engine busy until it is killed.
            measured = awaitCommitted(rows + updates / 10 * 9, process, launchNanos)
                    .since(warm);
        }
        verify(measured.records() > 0, "the updates ended during the warm-up; raise --scale");
        write(rows + updates, trial.input().records());
        return new Cost(loaded.seconds(), measured, restart());
    }

    private void write(int start, int end) {
        feed.write(start, end, index -> Dataset.START_MS + index);
    }

    /** Returns the totals at the commit that reaches this many input records. */
    private BacklogCost awaitCommitted(int records, TrialProcess process, long launchNanos)
            throws IOException, InterruptedException {
        var progress = new TrialProgress(trial, topics);
        int committed = 0;
        for (long lastCommitNanos = System.nanoTime(); committed < records; requireProgress(lastCommitNanos, process)) {
            Thread.sleep(POLL_INTERVAL.toMillis());
            int next = Math.toIntExact(progress.committedInput());
            if (next > committed) {
                committed = next;
                lastCommitNanos = System.nanoTime();
            }
        }
        return BacklogCost.read(
                trial,
                process.pid(),
                committed,
                (System.nanoTime() - launchNanos) / 1e9,
                Throughput.cpuOf(trial.brokerPid()));
    }

    /** Finishes the input in a new JVM, and returns the seconds until each partition had a new result. */
    private double restart() throws IOException, InterruptedException {
        try (TopicReader<byte[], byte[]> output = trial.openOutput()) {
            // A commit of the killed JVM may still complete, but all its records are before these offsets.
            output.seek(topics.endOffsets(output.partitions()));
            long launchNanos = System.nanoTime();
            try (TrialProcess process = testbed.launch(trial)) {
                Set<Integer> resumed = new HashSet<>();
                while (resumed.size() < trial.input().partitions()) {
                    requireProgress(launchNanos, process);
                    output.poll(POLL_INTERVAL).forEach(result -> resumed.add(result.partition()));
                }
                double seconds = (System.nanoTime() - launchNanos) / 1e9;
                awaitCommitted(trial.input().records(), process, launchNanos);
                process.requestResult();
                process.awaitResult(Footprint.class);
                return seconds;
            }
        }
    }

    private static void requireProgress(long sinceNanos, TrialProcess process) throws IOException {
        process.requireNoFailure();
        if (System.nanoTime() - sinceNanos > MAX_STALL.toNanos()) {
            throw process.failure("no result for " + MAX_STALL.toSeconds() + " s");
        }
    }

    record Cost(double loadSeconds, BacklogCost updates, double resumeSeconds) {}
}
