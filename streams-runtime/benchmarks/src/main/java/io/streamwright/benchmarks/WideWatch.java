package io.streamwright.benchmarks;

import io.streamwright.benchmarks.trial.TrialProgress;
import io.streamwright.benchmarks.wide.Backlog;
import io.streamwright.benchmarks.wide.Cell;
import io.streamwright.benchmarks.wide.Cost;
import io.streamwright.log.client.LogAdmin;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;

/** Follows the offsets of a running cell, to read the clocks when its last result is committed. Confined to one thread. */
final class WideWatch {
    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
    private static final Duration MAX_STALL = Duration.ofMinutes(1);
    private static final Duration MAX_LATE_RESULT = Duration.ofSeconds(5);

    /** The input's offsets take several requests, and the measurement does not depend on them. */
    private static final int POLLS_PER_INPUT_CHECK = 4;

    private final Cell cell;
    private final TrialProcess jvm;
    private final LogAdmin topics;
    private final TrialProgress progress;
    private long outputOffsets;
    private Cost lastResult = Cost.UNKNOWN;
    private long lastResultNanos = System.nanoTime();

    WideWatch(Cell cell, TrialProcess jvm, LogAdmin topics) {
        this.cell = cell;
        this.jvm = jvm;
        this.topics = topics;
        List<String> committed = cell.backlog().shape() == Backlog.Shape.GLOBAL_RIGHT
                ? cell.inputTopics().subList(0, 1)
                : cell.inputTopics();
        progress = new TrialProgress(cell.id(), cell.backlog().partitions(), committed, cell.outputTopic(), topics);
    }

    /** Returns the reading of the clocks from when the committed output last grew. */
    Cost lastResult() {
        return lastResult;
    }

    /** Waits until all input and all repartitioned records are committed. */
    void awaitCommitted() throws IOException, InterruptedException {
        Map<TopicPartition, Long> ends = topics.endOffsets(progress.inputs());
        do {
            for (int poll = 0; poll < POLLS_PER_INPUT_CHECK; poll++) {
                poll();
            }
            if (hasStalledFor(MAX_STALL)) {
                throw jvm.failure("no result for " + MAX_STALL.toSeconds() + " s");
            }
        } while (!progress.hasCommitted(ends));
    }

    /** Waits a few seconds for the output to grow, and returns whether it has. */
    boolean awaitResult() throws IOException, InterruptedException {
        while (!poll()) {
            if (hasStalledFor(MAX_LATE_RESULT)) {
                return false;
            }
        }
        return true;
    }

    private boolean poll() throws IOException, InterruptedException {
        Thread.sleep(POLL_INTERVAL);
        jvm.requireNoFailure();
        long offsets =
                topics.stableOffsets(progress.outputs()).values().stream().reduce(0L, Long::sum);
        if (offsets == outputOffsets) {
            return false;
        }
        outputOffsets = offsets;
        lastResult = Cost.reading(jvm.pid(), cell.brokerPid());
        lastResultNanos = System.nanoTime();
        return true;
    }

    private boolean hasStalledFor(Duration limit) {
        return System.nanoTime() - lastResultNanos > limit.toNanos();
    }
}
