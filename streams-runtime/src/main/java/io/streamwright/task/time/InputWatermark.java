package io.streamwright.task.time;

import static io.streamwright.task.time.Watermark.UNKNOWN;

import com.google.common.primitives.Longs;
import io.streamwright.task.input.InputQueue;
import io.streamwright.task.input.SavedTimes;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The event time of one input partition of a task. For a repartition topic that is the time of the slowest writer, and for
 * a source its partition time. A reading applies once the task has consumed up to the end offset that was read with it.
 *
 * <p>Confined to the task's thread.
 */
final class InputWatermark {
    /** The most readings that wait for their end offset. Beyond that the last is replaced, which only delays time. */
    private static final int MAX_PENDING = 4_096;

    private final InputQueue queue;
    private final boolean hasWriters;
    private final @Nullable IdleAdvance idleAdvance;
    private final Deque<Mark> pending = new ArrayDeque<>();

    private TopicProgress topic = TopicProgress.NONE;
    private InputProgress latest = InputProgress.NONE;
    private Mark applied;
    /** The {@link #idleAt} of the last complete pass. */
    private long confirmedIdleAt;

    /** Restores the time from committed offset metadata. */
    InputWatermark(InputQueue queue, boolean hasWriters, @Nullable IdleAdvance idleAdvance, SavedTimes saved) {
        this.queue = queue;
        this.hasWriters = hasWriters;
        this.idleAdvance = idleAdvance;
        this.confirmedIdleAt = saved.get(InputProgress.idleKey(queue.partition().topic()));
        long timeMs = saved.get(timeKey());
        this.applied = new Mark(0, timeMs, saved.get(reachedKey()), timeMs, OptionalLong.empty(), Reading.NONE);
    }

    InputQueue queue() {
        return queue;
    }

    /** Returns whether the partition belongs to a repartition topic with a watermark. */
    boolean hasWriters() {
        return hasWriters;
    }

    TopicProgress topic() {
        return topic;
    }

    /** Takes the input's progress from a new reading. Call {@link #follow} next. */
    void update(Progress progress) {
        topic = progress.topic(queue.partition().topic());
        latest = hasWriters ? topic.input() : progress.sources().getOrDefault(queue.partition(), InputProgress.NONE);
        if (idleAdvance != null) {
            idleAdvance.update(progress.reading());
        }
    }

    long leaderMs() {
        return latest.leaderMs();
    }

    long earlierLeaderMs() {
        return Math.max(latest.earlierLeaderMs(), idleAdvance == null ? UNKNOWN : idleAdvance.advancedMs());
    }

    /** Queues the reading for its end offset. If this input is silent, it follows the task's leading input. */
    void follow(Reading reading, long earlierLeaderMs) {
        Long endOffset = reading.endOffsets().get(queue.partition());
        if (endOffset == null) {
            return;
        }
        Mark last = pending.isEmpty() ? applied : pending.getLast();
        if (!pending.isEmpty() && (pending.size() == MAX_PENDING || last.endOffset == endOffset)) {
            pending.removeLast();
        }
        long timeMs = Math.max(last.timeMs, latest.timeMs());
        long assumedMs = InputProgress.following(timeMs, latest.limitMs(), earlierLeaderMs - latest.delayMs());
        long reachedMs = Math.max(last.reachedMs, latest.reachedMs());
        pending.add(new Mark(
                endOffset, timeMs, reachedMs, Math.max(last.assumedMs, assumedMs), latest.idleAt(), topic.complete()));
    }

    /** Applies the readings whose end offset is consumed, and returns whether there were any. */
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
        return timeMs(applied);
    }

    private long timeMs(Mark mark) {
        return hasWriters ? mark.assumedMs : Longs.max(mark.assumedMs, queue.partitionTime(), reachedMs());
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
                reachedMs(),
                hasWriters ? Math.max(0, queue.partitionTime() - applied.timeMs) : 0,
                hasWriters ? latest.newestMs() - applied.timeMs : 0,
                latest.delayMs(),
                idle);
    }

    /** See {@link InputProgress#idleAt}. */
    private OptionalLong idleAt() {
        return pending.isEmpty() && applied.endOffset == queue.consumedOffset() ? applied.idleAt : OptionalLong.empty();
    }

    /** Returns whether the input has become idle since the last {@link #confirm}. */
    boolean canConfirm() {
        return idleAt().orElse(confirmedIdleAt) != confirmedIdleAt;
    }

    /** Notes that the task has emitted all that is due. */
    void confirm() {
        confirmedIdleAt = idleAt().orElse(SavedTimes.NONE);
    }

    /** Returns whether rows up to a timestamp that existed upstream when the stream's next record arrived may be missing. */
    boolean mayLackRows(InputQueue stream, long timestamp) {
        Mark consumed = applied;
        for (Mark mark : pending) {
            if (mark.endOffset > queue.consumedOffset()) {
                break;
            }
            consumed = mark;
        }
        return timeMs(consumed) < timestamp
                && stream.consumedOffset() >= consumed.complete.endOffsets().getOrDefault(stream.partition(), 0L);
    }

    /** Returns whether the time cannot advance without new records, given the time of the task's leading input. */
    boolean isSettled(long leaderMs) {
        return pending.isEmpty()
                && (idleAt().isPresent() || timeMs() >= Math.max(latest.leaderMs(), leaderMs - latest.delayMs()));
    }

    void save(SavedTimes saved, boolean confirms) {
        if (confirms) {
            saved.put(InputProgress.idleKey(queue.partition().topic()), confirmedIdleAt);
        }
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

    /** A reading's values for this partition. Its times never decrease from one mark to the next. */
    private record Mark(
            long endOffset, long timeMs, long reachedMs, long assumedMs, OptionalLong idleAt, Reading complete) {}
}
