package io.streamwright.task.input;

import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Selects the record with the smallest timestamp among a task's input partitions, waiting for lagging partitions
 * (KIP-695).
 *
 * <p>Confined to the task's thread.
 */
public final class InputQueues {
    /** Value of {@code max.task.idle.ms} that never waits. */
    private static final long NEVER_WAIT = -1;

    private static final long NOT_WAITING = -1;

    private final Map<TopicPartition, InputQueue> byPartition = new LinkedHashMap<>();
    private final InputQueue[] queues;
    private final long maxIdleMs;
    private long waitingSinceMs = NOT_WAITING;
    private boolean holdsBack;
    private @Nullable Restriction restriction;

    /**
     * Groups the queues of a task, one per partition.
     *
     * @param maxIdleMs how long to wait for an empty partition without lag; -1 never waits, even if there is lag
     */
    public InputQueues(List<InputQueue> queues, long maxIdleMs) {
        queues.forEach(queue -> byPartition.put(queue.partition(), queue));
        this.queues = queues.toArray(InputQueue[]::new);
        this.maxIdleMs = maxIdleMs;
    }

    public Collection<InputQueue> all() {
        return byPartition.values();
    }

    /** Hides the records of all other partitions, until {@link #release}. */
    public void confineTo(Restriction added) {
        restriction = added;
        all().forEach(queue -> queue.suspend(!added.inputs().contains(queue.partition())));
    }

    public void release() {
        restriction = null;
        all().forEach(queue -> queue.suspend(false));
    }

    /** Returns whether {@code max.task.idle.ms} rules out any wait for another partition. */
    boolean neverWaits() {
        return maxIdleMs == NEVER_WAIT;
    }

    /** Returns how many partitions have a queued record. */
    public int nonEmptyCount() {
        int count = 0;
        for (InputQueue queue : queues) {
            count += queue.size() > 0 ? 1 : 0;
        }
        return count;
    }

    /** Returns the number of queued records. */
    public int size() {
        int size = 0;
        for (InputQueue queue : queues) {
            size += queue.size();
        }
        return size;
    }

    /** Returns the estimated heap size of the queued records. */
    public long bytes() {
        long bytes = 0;
        for (InputQueue queue : queues) {
            bytes += queue.bytes();
        }
        return bytes;
    }

    /** Returns, by partition, the offset before which all records are processed. */
    public Map<TopicPartition, Long> consumedOffsets() {
        Map<TopicPartition, Long> offsets = new HashMap<>();
        for (InputQueue queue : queues) {
            offsets.put(queue.partition(), queue.consumedOffset());
        }
        return offsets;
    }

    public InputQueue queue(TopicPartition partition) {
        InputQueue queue = byPartition.get(partition);
        if (queue == null) {
            throw new IllegalArgumentException("not an input of this task: " + partition);
        }
        return queue;
    }

    /** Returns the partition with the lowest partition time. */
    public TopicPartition slowest() {
        InputQueue slowest = queues[0];
        for (InputQueue queue : queues) {
            if (queue.partitionTime() < slowest.partitionTime()) {
                slowest = queue;
            }
        }
        return slowest.partition();
    }

    /** Returns the queue whose next record has the smallest timestamp, the first on a tie; null if none may be taken. */
    @Nullable
    public InputQueue earliest() {
        if (queues.length == 1) {
            return queues[0].peek() == null ? null : queues[0];
        }
        InputQueue earliest = null;
        long timestamp = Long.MAX_VALUE;
        for (InputQueue queue : queues) {
            if (queue.peek() != null && (earliest == null || queue.nextTimestamp() < timestamp)) {
                earliest = queue;
                timestamp = queue.nextTimestamp();
            }
        }
        return lacksLeadingRecord() ? null : earliest; // peeking may have dropped the last one
    }

    private boolean lacksLeadingRecord() {
        return restriction != null
                && restriction.leading().stream().allMatch(input -> queue(input).size() == 0);
    }

    /**
     * Returns whether the earliest record may be processed: every partition has a queued record, waiting is disabled,
     * or the empty partitions have no lag and {@code max.task.idle.ms} has passed.
     *
     * @param nowMs the monotonic time
     * @param lag returns the number of unfetched offsets of a partition; empty if unknown
     */
    public boolean mayProcess(long nowMs, Function<TopicPartition, OptionalLong> lag) {
        holdsBack = !isReady(nowMs, lag);
        return !holdsBack;
    }

    /** Returns the empty partitions for which the last call of {@link #mayProcess} held queued records back. */
    public List<TopicPartition> awaited() {
        return holdsBack && nonEmptyCount() > 0
                ? all().stream()
                        .filter(queue -> queue.size() == 0 && !queue.isSuspended())
                        .map(InputQueue::partition)
                        .toList()
                : List.of();
    }

    private boolean isReady(long nowMs, Function<TopicPartition, OptionalLong> lag) {
        int nonEmpty = nonEmptyCount();
        if (nonEmpty == 0 || lacksLeadingRecord()) {
            return false;
        }
        if (nonEmpty == queues.length || neverWaits()) {
            waitingSinceMs = NOT_WAITING;
            return true;
        }
        boolean expectsRecords = false;
        for (InputQueue queue : queues) {
            if (queue.size() == 0
                    && !queue.isSuspended()
                    && (queue.fetchedOffset() < queue.limits().endOf(queue.partition()) || !areAllBelowEnds())) {
                if (queue.hidden() > 0 || lag.apply(queue.partition()).orElse(1) > 0) {
                    return false;
                }
                expectsRecords = true;
            }
        }
        // The writers of a confined task may be confined too, and then send nothing.
        if (restriction != null || (!expectsRecords && queues[0].limits().areFinal())) {
            return true;
        }
        if (waitingSinceMs == NOT_WAITING) {
            waitingSinceMs = nowMs;
        }
        return nowMs - waitingSinceMs >= maxIdleMs;
    }

    private boolean areAllBelowEnds() {
        for (InputQueue queue : queues) {
            if (queue.size() > 0 && !queue.limits().isBelowEnds(queue.partition(), queue.consumedOffset())) {
                return false;
            }
        }
        return true;
    }
}
