package io.streamwright.benchmarks;

import io.streamwright.benchmarks.data.Input;
import io.streamwright.benchmarks.trial.Engine;
import io.streamwright.benchmarks.trial.Footprint;
import io.streamwright.benchmarks.trial.Throughput;
import io.streamwright.benchmarks.trial.Trial;
import io.streamwright.benchmarks.trial.TrialProgress;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.LogProviders;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/** Times a new JVM from its launch to the last result of its input. The driver watches the offsets, so the JVM runs nothing but the engine. */
final class BacklogRun {
    private static final long POLL_INTERVAL_MS = 250;
    private static final Duration MAX_STALL = Duration.ofMinutes(2);

    // The stored keys and values for each input record.
    private static final int JOIN_BYTES = 128;
    private static final int SESSION_BYTES = 46; // 3 records in 50 open a session, which keeps about 7 bids

    private BacklogRun() {}

    static boolean supports(Engine engine) {
        return !engine.isEmbedded() && !engine.isFlink();
    }

    /** Returns the size of the rows that the large join or the large sessions hold at the end. */
    static long rowBytes(Input input) {
        return (long) input.records() * (input.pipeline().joinsSellers() ? JOIN_BYTES : SESSION_BYTES);
    }

    static BacklogCost measure(Testbed testbed, Trial trial) throws IOException, InterruptedException {
        return measure(testbed, trial, (process, durationMs) -> Thread.sleep(durationMs));
    }

    static BacklogCost measure(Testbed testbed, Trial trial, Wait wait) throws IOException, InterruptedException {
        BacklogCost cost;
        try (EngineLog log = LogProviders.open(trial.address(), Map.of())) {
            double brokerBefore = Throughput.cpuOf(trial.brokerPid());
            long startNanos = System.nanoTime();
            try (TrialProcess process = testbed.launch(trial)) {
                long lastResultNanos = awaitEnd(log.topics(), trial, process, wait);
                cost = BacklogCost.read(
                        trial,
                        process.pid(),
                        trial.input().records(),
                        (lastResultNanos - startNanos) / 1e9,
                        Throughput.cpuOf(trial.brokerPid()) - brokerBefore);
                process.requestResult();
                process.awaitResult(Footprint.class);
            }
        }
        testbed.check(trial, trial.input().dataset().steps());
        return cost;
    }

    /** Waits until all input and repartitioned records are committed, and returns when the output last grew. */
    private static long awaitEnd(LogAdmin topics, Trial trial, TrialProcess process, Wait wait)
            throws IOException, InterruptedException {
        var progress = new TrialProgress(trial, topics);
        Map<TopicPartition, Long> output = Map.of();
        long lastResultNanos = System.nanoTime();
        for (boolean isDone = false; !isDone; ) {
            wait.pass(process, POLL_INTERVAL_MS);
            process.requireNoFailure();
            isDone = progress.hasCommitted(topics.endOffsets(progress.inputs()));
            Map<TopicPartition, Long> next = topics.stableOffsets(progress.outputs());
            if (!next.equals(output)) {
                output = next;
                lastResultNanos = System.nanoTime();
            } else if (System.nanoTime() - lastResultNanos > MAX_STALL.toNanos()) {
                throw process.failure("no result for " + MAX_STALL.toSeconds() + " s");
            }
        }
        return lastResultNanos;
    }

    /** Passes the time between two readings of the offsets. */
    interface Wait {
        void pass(TrialProcess process, long durationMs) throws IOException, InterruptedException;
    }
}
