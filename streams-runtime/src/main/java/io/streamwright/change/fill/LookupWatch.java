package io.streamwright.change.fill;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import com.google.common.collect.SetMultimap;
import io.streamwright.log.LogRecord;
import io.streamwright.processor.TaskId;
import io.streamwright.processor.api.Record;
import io.streamwright.task.TaskAccess;
import io.streamwright.task.input.InputQueue;
import io.streamwright.task.input.OffsetKeeper;
import io.streamwright.task.input.OffsetValues;
import io.streamwright.topology.TableJoins;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns when a lookup in one task may find other rows than it would without a fill: too few because it could not wait, or
 * too recent ones because it has waited.
 *
 * <p>Confined to the task's thread.
 */
final class LookupWatch implements OffsetKeeper {
    private static final Logger LOG = LoggerFactory.getLogger(LookupWatch.class);
    private static final String AHEAD = "fill/ahead";

    private final TaskAccess task;
    private final SetMultimap<String, String> lookups;
    private final Set<String> carried;
    private final BooleanSupplier isConfined;
    private final Set<String> warnedNodes = new HashSet<>();

    /** The inputs of joined streams that were held back, and have not continued yet. */
    private final Set<TopicPartition> heldStreams = new HashSet<>();

    private List<Stage> stages = List.of();

    /** The highest timestamp that the task had taken when it last returned to a commit. */
    private long takenMs;

    /** The highest timestamp beyond that which a joined table has got while its streams were held back. */
    private long aheadMs = OffsetValues.NONE;

    /**
     * Creates the watch of a task that has not opened.
     *
     * @param lookups by node, the incomplete stores that it looks up
     * @param carried the stores that lack rows for as long as the task is confined to some inputs
     */
    LookupWatch(TaskAccess task, SetMultimap<String, String> lookups, Set<String> carried, BooleanSupplier isConfined) {
        this.task = task;
        this.lookups = lookups;
        this.carried = carried;
        this.isConfined = isConfined;
    }

    /** Notes the stages that the task has left. */
    void await(List<Stage> left) {
        stages = left;
    }

    boolean isWaiting() {
        return !stages.isEmpty() || isConfined.getAsBoolean();
    }

    /** Notes that a node runs. */
    void reached(String node) {
        if (!isWaiting() || !lookups.containsKey(node) || warnedNodes.contains(node)) {
            return;
        }
        List<String> incomplete =
                lookups.get(node).stream().filter(this::lacksRows).toList();
        if (!incomplete.isEmpty()) {
            warnedNodes.add(node);
            LOG.warn(
                    "task {}: node {} looks up stores {} before they have all rows, so its results may be wrong. It cannot wait, because the fill"
                            + " feeds it or needs its input. Check what it has emitted during the fill. To avoid this, fill a store in one deployment, and"
                            + " look it up in the next",
                    task.context().environment().taskId(),
                    node,
                    incomplete);
        }
    }

    private boolean lacksRows(String store) {
        return (carried.contains(store) && isConfined.getAsBoolean())
                || stages.stream().anyMatch(stage -> stage.table().store().equals(Optional.of(store)));
    }

    /** Notes a join whose lookups go back in time. One with a grace period also makes them without getting a record. */
    void joinsVersions(String node, Set<String> versioned) {
        LOG.warn(
                "task {}: node {} looks up stores {}, to which their fill gives no earlier versions. Records that are older than a row, or that wait"
                        + " for a grace period, may not find it. Check their results. To avoid this, switch to a shadow instead",
                task.context().environment().taskId(),
                node,
                versioned);
    }

    /** Warns in a task without a watch, if its predecessor has ended before a held stream continued. */
    static OffsetKeeper ofEndedFill(TaskId task) {
        return new OffsetKeeper() {
            @Override
            public void save(TopicPartition input, OffsetValues saved) {}

            @Override
            public void restore(OffsetValues committed) {
                if (committed.get(AHEAD) != OffsetValues.NONE) {
                    LOG.warn(
                            "task {}: unread records from before {} have waited for a fill, and may be joined with rows that are later than themselves. If there are any, check their results",
                            task,
                            Instant.ofEpochMilli(committed.get(AHEAD)));
                }
            }
        };
    }

    /** Watches the joins whose table is read while their stream is held back. */
    void compareTimes(List<TableJoins.Pair> joins) {
        if (joins.isEmpty()) {
            return;
        }
        Set<TopicPartition> tables = inputsOf(Lists.transform(joins, TableJoins.Pair::table));
        heldStreams.addAll(inputsOf(Lists.transform(joins, TableJoins.Pair::stream)));
        task.addKeeper(this);
        task.wrapDelivery(plain ->
                (InputQueue queue, LogRecord raw, Record<@Nullable Object, @Nullable Object> record) -> {
                    if (isConfined.getAsBoolean()) {
                        if (record.timestamp() > takenMs && tables.contains(queue.partition())) {
                            aheadMs = Math.max(aheadMs, record.timestamp());
                        }
                    } else if (heldStreams.remove(queue.partition()) && record.timestamp() < aheadMs) {
                        warnOfLaterRows(queue.partition(), record.timestamp());
                    }
                    plain.deliver(queue, raw, record);
                });
    }

    private Set<TopicPartition> inputsOf(List<String> sources) {
        return Set.copyOf(
                Maps.filterValues(task.definition().inputs(), sources::contains).keySet());
    }

    private void warnOfLaterRows(TopicPartition stream, long timestamp) {
        LOG.warn(
                "task {}: the records of topic {} from {} to {} have waited for the fill of stores {}, and may be joined with rows that are later"
                        + " than themselves. Check their results. To avoid this, drain the application before such a deployment",
                task.context().environment().taskId(),
                stream.topic(),
                Instant.ofEpochMilli(timestamp),
                Instant.ofEpochMilli(aheadMs),
                carried);
    }

    @Override
    public void save(TopicPartition input, OffsetValues saved) {
        if (aheadMs != OffsetValues.NONE && heldStreams.contains(input)) {
            saved.put(AHEAD, aheadMs);
        }
    }

    @Override
    public void restore(OffsetValues committed) {
        aheadMs = committed.get(AHEAD);
        takenMs = task.queues().stream()
                .mapToLong(InputQueue::partitionTime)
                .max()
                .orElseThrow();
    }
}
