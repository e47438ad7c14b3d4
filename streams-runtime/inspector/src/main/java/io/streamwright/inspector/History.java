package io.streamwright.inspector;

import com.google.common.collect.EvictingQueue;
import io.streamwright.processor.TaskId;
import io.streamwright.runtime.InstanceStatus;
import io.streamwright.runtime.TaskReport;
import java.time.Duration;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import java.util.Queue;

/**
 * The recent throughput, lag and commit latency of an instance's active tasks. Thread-safe: guarded by {@code this}.
 *
 * <p>Records in aborted transactions count, and throughput counts a record once in each sub-topology. The commit
 * latency plot samples each task's latest commit once a second. For the lag plot, the instance asks the log for end
 * offsets once a second, also with no page open. The page polls every two seconds, and not at all while its tab is
 * hidden.
 */
final class History {
    static final Duration INTERVAL = Duration.ofSeconds(1);
    static final int MAX_SAMPLES = 900;

    private final Queue<Sample> samples = EvictingQueue.create(MAX_SAMPLES);
    private Map<TaskId, Long> lastRecords = Map.of();
    private OptionalLong lastTimeMs = OptionalLong.empty();

    /** Adds a sample for the time since the previous status. */
    synchronized void add(InstanceStatus status) {
        List<TaskReport> tasks = status.tasks().stream()
                .filter(task -> task.role() == TaskReport.Role.ACTIVE)
                .toList();
        if (lastTimeMs.isPresent() && status.timeMs() > lastTimeMs.getAsLong()) {
            samples.add(sample(tasks, lastTimeMs.getAsLong(), status.timeMs()));
        }
        lastTimeMs = OptionalLong.of(status.timeMs());
        lastRecords = new HashMap<>();
        tasks.forEach(task -> lastRecords.put(task.id(), task.records()));
    }

    private Sample sample(List<TaskReport> tasks, long startMs, long endMs) {
        DoubleSummaryStatistics latencies = tasks.stream()
                .flatMap(task -> task.lastCommit().stream())
                .filter(commit -> commit.timeMs() > startMs)
                .mapToDouble(commit -> commit.latency().toNanos() / 1e6)
                .summaryStatistics();
        boolean hasCommits = latencies.getCount() > 0;
        return new Sample(
                endMs,
                tasks.stream().mapToLong(this::newRecords).sum() * 1000.0 / (endMs - startMs),
                tasks.stream().flatMapToLong(task -> task.lag().stream()).reduce(Long::sum),
                hasCommits ? OptionalDouble.of(latencies.getAverage()) : OptionalDouble.empty(),
                hasCommits ? OptionalDouble.of(latencies.getMax()) : OptionalDouble.empty());
    }

    /** A task that was reopened counts from zero again. */
    private long newRecords(TaskReport task) {
        long before = lastRecords.getOrDefault(task.id(), 0L);
        return task.records() >= before ? task.records() - before : task.records();
    }

    /** Returns the samples after a time in epoch milliseconds, oldest first. */
    synchronized List<Sample> after(long timeMs) {
        return samples.stream().filter(sample -> sample.timeMs() > timeMs).toList();
    }

    /**
     * The activity in one interval, which ends at {@code timeMs}.
     *
     * @param commitLatencyAvgMs over the latest commit of each task that committed in the interval; empty if none did
     */
    record Sample(
            long timeMs,
            double recordsPerSecond,
            OptionalLong lag,
            OptionalDouble commitLatencyAvgMs,
            OptionalDouble commitLatencyMaxMs) {}
}
