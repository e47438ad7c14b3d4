package io.streamwright.benchmarks.trial;

import io.streamwright.benchmarks.data.FailingStep;
import io.streamwright.benchmarks.dsl.CopyAndCount;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProviders;
import java.time.Duration;
import java.util.Map;
import java.util.Properties;
import java.util.function.BooleanSupplier;
import java.util.function.ToLongFunction;
import org.apache.kafka.common.TopicPartition;

/**
 * The throughput of a trial whose user code fails. It counts committed offsets, since a rewind repeats the calls of user code.
 *
 * @param exceptions how often user code threw in the measured interval
 */
public record FailureCost(Throughput work, long exceptions) {
    private static final int MAX_WARM_UP_SECONDS = 10;
    private static final long COMMIT_POLL_MS = 20;
    private static final long BACKLOG_POLL_MS = 500;

    public static int warmUpSeconds(int measuredSeconds) {
        return Math.min(MAX_WARM_UP_SECONDS, measuredSeconds);
    }

    public double recordsPerSecond() {
        return work.recordsPerSecond();
    }

    @SuppressWarnings("try") // the engines run on their own threads
    static FailureCost measure(Trial trial) throws Exception {
        var step = new FailingStep(trial.failureKind(), trial.input().partitions());
        try (AutoCloseable engine = start(trial, step);
                EngineLog log = LogProviders.open(trial.address(), Map.of())) {
            var progress = new TrialProgress(trial, log.topics());
            Map<TopicPartition, Long> ends = log.topics().endOffsets(progress.inputs());
            await(() -> progress.committedInput() > 0, Throughput.UNLIMITED, BACKLOG_POLL_MS);
            awaitShare(progress, ends, 0.3, warmUpSeconds(trial.seconds()));
            Throughput.Sample start = sampleAtNextCommit(trial, progress);
            step.start();
            awaitShare(progress, ends, 0.9, trial.seconds());
            Throughput.Sample end = sampleAtNextCommit(trial, progress);
            if (TrialProgress.lag(ends, progress.committedOffsets()) == 0) {
                throw new IllegalStateException("the input has ended during the measurement; raise --scale");
            }
            return new FailureCost(end.since(start, 1), step.stop());
        }
    }

    private static AutoCloseable start(Trial trial, FailingStep step) {
        Properties settings = EngineSettings.streams(trial);
        return trial.engine().isKafkaStreams()
                ? io.streamwright.benchmarks.kafkastreams.CopyAndCount.start(trial, step, settings)
                : CopyAndCount.start(trial, step, settings);
    }

    /** Waits until the time is over, or a share of any partition is committed. */
    private static void awaitShare(TrialProgress progress, Map<TopicPartition, Long> ends, double share, int seconds)
            throws InterruptedException {
        BooleanSupplier isReached = () -> {
            ToLongFunction<TopicPartition> committed = progress.committedOffsets();
            return ends.entrySet().stream()
                    .anyMatch(end -> (double) committed.applyAsLong(end.getKey())
                            >= share * end.getValue().doubleValue());
        };
        await(isReached, Duration.ofSeconds(seconds), BACKLOG_POLL_MS);
    }

    /** The wait has a limit, because an engine that fails again while it recovers may never commit. */
    private static Throughput.Sample sampleAtNextCommit(Trial trial, TrialProgress progress)
            throws InterruptedException {
        long before = progress.committedInput();
        await(
                () -> progress.committedInput() > before,
                Duration.ofSeconds(FailingStep.TASK_INTERVAL_SECONDS),
                COMMIT_POLL_MS);
        return Throughput.Sample.take(trial, progress.committedInput());
    }

    /** Polls, since the log announces no commits. */
    private static void await(BooleanSupplier condition, Duration limit, long pollMs) throws InterruptedException {
        long startNanos = System.nanoTime();
        while (System.nanoTime() - startNanos < limit.toNanos() && !condition.getAsBoolean()) {
            Thread.sleep(pollMs);
        }
    }
}
