package io.streamwright.runtime.status;

import com.google.common.collect.Sets;
import io.streamwright.WaitingWindows;
import io.streamwright.change.replay.ReplayFeed;
import io.streamwright.log.client.EngineLog;
import io.streamwright.processor.TaskId;
import io.streamwright.runtime.AppProgress;
import io.streamwright.task.TaskStatus;
import io.streamwright.task.graph.TaskEnvironment;
import io.streamwright.task.time.UpstreamMonitor;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.TopicPartition;

/**
 * Computes an instance's {@link AppProgress}: record and transaction counts, input lag and whether it has caught up.
 * Thread-safe.
 *
 * <p>All tasks must be caught up at the same moment, so the meter reads their statuses, then the end offsets, then the
 * statuses again. The instance is caught up if no status changed and no input lags.
 *
 * @param tasks supplies the number of local tasks, including the global task
 * @param isOutputHeldBack tells whether readers may not see committed output yet
 * @param readable lowers the ends of inputs to those that a shadow may reach
 */
public record ProgressMeter(
        StatusBoard board,
        EngineLog log,
        IntSupplier tasks,
        BooleanSupplier isOutputHeldBack,
        UpstreamMonitor upstream,
        Set<String> repartitionTopics,
        ReplayFeed replays,
        UnaryOperator<Map<TopicPartition, Long>> readable) {
    public AppProgress read() {
        StatusBoard.Snapshot before = board.snapshot();
        Map<TopicPartition, Long> consumed = new HashMap<>();
        Totals counted = before.total();
        boolean settled = before.statuses().size() == tasks.getAsInt() && !isOutputHeldBack.getAsBoolean();
        Map<TaskId, WaitingWindows> waiting = new HashMap<>();
        before.statuses().forEach((task, status) -> status.waiting().ifPresent(windows -> waiting.put(task, windows)));
        for (TaskStatus status : before.statuses().values()) {
            consumed.putAll(status.consumed());
            settled &= status.settled();
        }
        TaskStatus global = before.statuses().get(TaskEnvironment.GLOBAL);
        long records = counted.records() - (global == null ? 0 : global.records()); // these belong to no task
        long lag = 0;
        for (Map.Entry<TopicPartition, Long> end : ends(consumed.keySet()).entrySet()) {
            lag += Math.max(0, end.getValue() - consumed.getOrDefault(end.getKey(), 0L));
        }
        if (settled && lag == 0) {
            // A task without new records may still have windows to close.
            long version = upstream.refresh();
            settled = before.statuses().values().stream().allMatch(status -> status.progressVersion() >= version)
                    && replays.isDrained(consumed.keySet());
        }
        boolean unchanged = board.snapshot().version() == before.version();
        return new AppProgress(
                records,
                counted.commits(),
                counted.aborts(),
                counted.dropped(),
                counted.errors(),
                lag,
                waiting,
                settled && lag == 0 && unchanged);
    }

    /**
     * An input ends at its first open transaction. A repartition topic does not: results of processed input may wait
     * behind a transaction that a failed producer has left open.
     */
    private Map<TopicPartition, Long> ends(Set<TopicPartition> partitions) {
        Set<TopicPartition> own = Set.copyOf(Sets.filter(partitions, each -> repartitionTopics.contains(each.topic())));
        Map<TopicPartition, Long> ends = new HashMap<>(log.topics().stableOffsets(Sets.difference(partitions, own)));
        if (!own.isEmpty()) {
            ends.putAll(log.topics().endOffsets(own));
        }
        return readable.apply(ends);
    }
}
