package io.streamwright.task.time;

import static io.streamwright.task.time.Watermark.UNKNOWN;

import com.google.common.primitives.Longs;
import io.streamwright.task.input.InputQueue;
import io.streamwright.task.input.SavedTimes;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.OptionalLong;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The event time of one input partition of a task. For a repartition topic that is the time of the slowest writer, and for
 * a source its partition time. A sample applies once the task has consumed up to the end offset that was read with it.
 *
 * <p>Confined to the task's thread.
 */
final class InputWatermark {
    /** The most samples that wait for their end offset. Beyond that the last is replaced, which only delays time. */
    private static final int MAX_PENDING = 4_096;

    private final InputQueue queue;
    private final boolean hasWriters;
    private final @Nullable IdleAdvance idleAdvance;
    private final Deque<Mark> pending = new ArrayDeque<>();

    private InputProgress latest = InputProgress.NONE;
    private Mark applied;

    /**
     * Restores the time from committed offset metadata.
     *
     * @param hasWriters whether the partition belongs to a repartition topic with a watermark
     */
    InputWatermark(InputQueue queue, boolean hasWriters, @Nullable IdleAdvance idleAdvance, SavedTimes saved) {
        this.queue = queue;
        this.hasWriters = hasWriters;
        this.idleAdvance = idleAdvance;
        long timeMs = saved.get(timeKey());
        this.applied = new Mark(0, timeMs, saved.get(reachedKey()), timeMs, OptionalLong.empty(), Reading.NONE);
    }

    InputQueue queue() {
        return queue;
    }

    boolean hasWriters() {
        return hasWriters;
    }

    /** Takes the input's progress from a new sample. Call {@link #follow} next. */
    void update(UpstreamSample sample) {
        TopicPartition partition = queue.partition();
        latest = hasWriters
                ? sample.topic(partition.topic()).input()
                : sample.sources().getOrDefault(partition, InputProgress.NONE);
        if (idleAdvance != null) {
            idleAdvance.update(sample.reading());
        }
    }

    long leaderMs() {
        return latest.leaderMs();
    }

    long earlierLeaderMs() {
        return Math.max(latest.earlierLeaderMs(), idleAdvance == null ? UNKNOWN : idleAdvance.advancedMs());
    }

    /** Queues the sample for its end offset. If this input is silent, it follows the task's leading input. */
    void follow(UpstreamSample sample, long earlierLeaderMs) {
        Mark last = pending.isEmpty() ? applied : pending.getLast();
        long timeMs = Math.max(last.timeMs, latest.timeMs());
        long assumedMs = InputProgress.following(timeMs, latest.limitMs(), earlierLeaderMs - latest.delayMs());
        Mark next = new Mark(
                sample.reading().endOffset(queue.partition()),
                timeMs,
                Math.max(last.reachedMs, latest.reachedMs()),
                Math.max(last.assumedMs, assumedMs),
                latest.idleAt(),
                sample.topic(queue.partition().topic()).complete());
        if (next.endOffset == Long.MAX_VALUE) {
            return; // the partition could not be read
        }
        if (!pending.isEmpty() && (pending.size() == MAX_PENDING || last.endOffset == next.endOffset)) {
            pending.removeLast();
        }
        pending.add(next);
    }

    /** Applies the samples whose end offset is consumed, and returns whether there were any. */
    boolean apply() {
        boolean found = false;
        while (!pending.isEmpty() && pending.element().endOffset <= queue.consumedOffset()) {
            applied = pending.remove();
            found = true;
        }
        return found;
    }

    /** Returns the time that the input has reached, or is assumed to have reached while it is silent. */
    long timeMs() {
        return hasWriters ? applied.assumedMs : Longs.max(applied.assumedMs, queue.partitionTime(), reachedMs());
    }

    /** Returns the time that a node has if it receives all records of the input. */
    long reachedMs() {
        return hasWriters ? applied.reachedMs : idleAdvance == null ? queue.partitionTime() : idleAdvance.timeMs();
    }

    /** Returns the watermark behind the input's source node. With idle advance, nodes follow its time without records. */
    Watermark watermark(boolean advancesWhenIdle) {
        boolean idle = idleAt().isPresent();
        long floorMs = idle && reachedMs() == UNKNOWN ? timeMs() : reachedMs();
        return new Watermark(
                timeMs(),
                advancesWhenIdle ? floorMs : UNKNOWN,
                hasWriters ? Math.max(0, queue.partitionTime() - applied.timeMs) : 0,
                hasWriters ? latest.newestMs() - applied.timeMs : 0,
                latest.delayMs(),
                idle);
    }

    /** See {@link InputProgress#idleAt}. */
    OptionalLong idleAt() {
        return pending.isEmpty() && applied.endOffset == queue.consumedOffset() ? applied.idleAt : OptionalLong.empty();
    }

    /** Returns the latest reading whose source records have all reached this task through this input. */
    Reading complete() {
        return applied.complete;
    }

    /** Returns whether the time cannot advance without new records, given the time of the task's leading input. */
    boolean isSettled(long leaderMs) {
        return pending.isEmpty()
                && (idleAt().isPresent() || timeMs() >= Math.max(latest.leaderMs(), leaderMs - latest.delayMs()));
    }

    void save(SavedTimes saved) {
        if (hasWriters) {
            saved.put(timeKey(), applied.timeMs);
            saved.put(reachedKey(), applied.reachedMs);
        } else if (idleAdvance != null) {
            idleAdvance.save(saved);
        }
    }

    private String reachedKey() {
        return "floor/" + queue.partition().topic();
    }

    private String timeKey() {
        return "limit/" + queue.partition().topic() + "/" + queue.partition().topic();
    }

    /** A sample's values for this partition. Its times never decrease from one mark to the next. */
    private record Mark(
            long endOffset, long timeMs, long reachedMs, long assumedMs, OptionalLong idleAt, Reading complete) {}
}
