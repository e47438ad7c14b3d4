package io.streamwright.task.time;

import static io.streamwright.task.time.Watermark.UNKNOWN;

import com.google.common.primitives.Longs;
import io.streamwright.task.input.InputQueue;
import io.streamwright.task.input.OffsetValues;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.Set;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * The event time of one input partition of a task. For a repartition topic that is the time of the slowest writer, and for
 * a source its partition time. For a source that the application writes too, it is the lower of both. A reading applies once the task has consumed up to the end offset that was read with it.
 *
 * <p>Confined to the task's thread.
 */
final class InputTime {
    /** The most readings that wait for their end offset. Beyond that the last is replaced, which only delays time. */
    private static final int MAX_PENDING = 4_096;

    final InputQueue queue;
    final boolean hasWatermark;

    /** Whether its time is at most that of its own records, because other producers may write it. */
    final boolean isSource;

    private final Set<TopicPartition> sources;
    private final boolean advancesWhenIdle;
    private final @Nullable IdleAdvance idleAdvance;
    private final String timeKey;
    private final String floorKey;
    private final Deque<AtOffset> pending = new ArrayDeque<>();

    private InputProgress latest = InputProgress.NONE;
    private AtOffset applied;
    private long earlierLeaderMs = UNKNOWN;
    private long approachedMs = UNKNOWN;
    private long handedAtReading;
    /** How far the latest reading lets the input follow the task's leading input. */
    private long followedMs = UNKNOWN;
    /** The {@link InputProgress#idleAt} of the last pass that did not pause. */
    private long passedIdleAt;

    /** Restores the time from committed offset metadata. */
    InputTime(
            InputQueue queue,
            Set<TopicPartition> sources,
            boolean hasWatermark,
            boolean isShared,
            long idleAdvanceMs,
            OffsetValues saved) {
        this.queue = queue;
        this.sources = sources;
        this.hasWatermark = hasWatermark;
        this.isSource = isShared || !hasWatermark;
        this.advancesWhenIdle = idleAdvanceMs >= 0;
        this.idleAdvance = advancesWhenIdle && isSource ? new IdleAdvance(queue, idleAdvanceMs, saved) : null;
        this.timeKey = timeKey(topic());
        this.floorKey = floorKey(topic());
        this.passedIdleAt = saved.get(InputProgress.idleKey(topic()));
        this.applied = new AtOffset(0, saved.get(timeKey), saved.get(floorKey), Reading.NONE);
    }

    static String timeKey(String topic) {
        return "limit/" + topic + "/" + topic;
    }

    static String floorKey(String topic) {
        return "floor/" + topic;
    }

    String topic() {
        return queue.partition().topic();
    }

    /** Takes the input's progress from a new reading, and returns its earlier leader. Call {@link #follow} next. */
    long update(Progress progress, boolean holdsWallClock) {
        latest = progress.inputs().getOrDefault(queue.partition(), InputProgress.NONE);
        long advancedMs = idleAdvance == null ? UNKNOWN : idleAdvance.next(progress.reading(), holdsWallClock);
        earlierLeaderMs = Math.max(latest.earlierLeaderMs(), advancedMs);
        return earlierLeaderMs;
    }

    /** Queues the reading for its end offset. If this input is silent, it follows the task's leading input. */
    void follow(Progress progress, long taskLeaderMs) {
        followedMs = Watermark.following(UNKNOWN, latest.limitMs(), taskLeaderMs - latest.delayMs());
        Long endOffset = progress.reading().endOffsets().get(queue.partition());
        if (endOffset == null) {
            return;
        }
        handedAtReading = progress.reading().position(queue.partition()).handedRecords();
        AtOffset last = pending.isEmpty() ? applied : pending.getLast();
        if (!pending.isEmpty() && (pending.size() == MAX_PENDING || last.endOffset == endOffset)) {
            pending.removeLast();
        }
        long ownMs = Math.max(last.ownMs, latest.timeMs());
        long floorMs = Math.max(last.floorMs, latest.floorMs());
        Reading complete = progress.topic(topic()).complete();
        pending.add(new AtOffset(endOffset, ownMs, floorMs, complete));
    }

    /** Applies the readings whose end offset is consumed, and returns whether there were any. */
    boolean apply() {
        int before = pending.size();
        while (!pending.isEmpty() && pending.element().endOffset <= queue.consumedOffset()) {
            applied = pending.remove();
        }
        return pending.size() < before;
    }

    /** Returns the time that the input has reached, by itself or, only while it stays silent, by following the leader. */
    long timeMs() {
        return Math.max(ownMs(), isUnchanged() ? followedMs : UNKNOWN);
    }

    /** Returns the time that the input has reached by itself. It never decreases. */
    long ownMs() {
        long writersMs = hasWatermark ? applied.ownMs : Long.MAX_VALUE;
        return isSource ? Math.min(writersMs, Math.max(queue.partitionTime(), floorMs())) : writersMs;
    }

    /** Returns the time that a node has if it receives all records of the input. */
    long floorMs() {
        return !isSource ? applied.floorMs : idleAdvance == null ? queue.partitionTime() : idleAdvance.timeMs();
    }

    /** Returns the highest time that the task has taken from this input, or knows that it has reached. */
    long newestMs() {
        return Longs.max(queue.partitionTime(), approachedMs, applied.floorMs);
    }

    /** Returns the highest time that any of the input's writers is known to have reached. */
    long writtenMs() {
        return Longs.max(newestMs(), latest.newestMs(), latest.leaderMs());
    }

    /** Notes that the task is about to take a record. */
    void approach(long timestamp) {
        approachedMs = Math.max(approachedMs, timestamp - 1);
    }

    /** Goes back to the time before a record that was skipped. Earlier records have been taken since their approach. */
    void resetTo(long partitionTimeMs) {
        queue.resetPartitionTime(partitionTimeMs);
        approachedMs = UNKNOWN;
    }

    /** Returns the latest reading whose source records have all passed through this repartition topic into the task. */
    Reading complete() {
        apply();
        return applied.complete;
    }

    /** Returns the watermark behind the input's source node. With idle advance, nodes follow its time without records. */
    Watermark watermark() {
        long floor = !advancesWhenIdle ? UNKNOWN : isIdle() && floorMs() == UNKNOWN ? timeMs() : floorMs();
        long lead = hasWatermark ? Math.max(0, queue.partitionTime() - applied.ownMs) : 0;
        long sharedLead = !hasWatermark ? 0 : isSource ? Long.MAX_VALUE : latest.newestMs() - applied.ownMs;
        long heldLimit = Watermark.following(ownMs(), latest.heldLimitMs(), timeMs());
        return new Watermark(
                ownMs(),
                timeMs(),
                heldLimit,
                earlierLeaderMs,
                floor,
                floorMs(),
                lead,
                sharedLead,
                latest.delayMs(),
                isIdle(),
                sources);
    }

    private boolean isIdle() {
        return latest.idleAt() != InputProgress.LIVE && isUnchanged();
    }

    /** Returns whether the task has consumed just the records in the latest reading. */
    private boolean isUnchanged() {
        return pending.isEmpty()
                && applied.endOffset == queue.consumedOffset()
                && handedAtReading == queue.handedRecords();
    }

    /** Returns whether the input has become idle since the last pass. */
    boolean isNewlyIdle() {
        return isIdle() && latest.idleAt() != passedIdleAt;
    }

    /** Notes that a pass has emitted all that is due. */
    void passed() {
        passedIdleAt = isIdle() ? latest.idleAt() : InputProgress.LIVE;
    }

    /** Returns whether the time can advance without new records, given all inputs of the task. */
    boolean canAdvance(Collection<InputTime> all) {
        long leaderMs = all.stream().mapToLong(input -> input.latest.leaderMs()).reduce(UNKNOWN, Math::max);
        return !pending.isEmpty() || (!isIdle() && timeMs() < Math.max(latest.leaderMs(), leaderMs - latest.delayMs()));
    }

    void save(OffsetValues saved, boolean withIdleAt) {
        if (queue.handedRecords() > 0) {
            saved.put(OffsetValues.HANDED_RECORDS, queue.handedRecords());
        }
        if (withIdleAt) {
            saved.put(InputProgress.idleKey(topic()), passedIdleAt);
        }
        if (hasWatermark) {
            saved.put(timeKey, applied.ownMs);
            saved.put(floorKey, applied.floorMs);
        }
        if (idleAdvance != null) {
            idleAdvance.save(saved);
        }
    }

    /** A reading's values for this partition. {@code ownMs} is its time without following. It never decreases. */
    private record AtOffset(long endOffset, long ownMs, long floorMs, Reading complete) {}
}
