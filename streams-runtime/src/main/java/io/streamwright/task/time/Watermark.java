package io.streamwright.task.time;

import com.google.common.collect.Sets;
import com.google.common.math.LongMath;
import com.google.common.primitives.Longs;
import io.streamwright.topology.OperatorWork;
import java.util.Collection;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * What is known about the timestamps of the records that are still to come on one edge of a task's topology.
 *
 * <p>An edge gives up waiting for a held result only so that its idle sources do not stop <em>other</em> sources. A leader that has
 * no other source is ahead because records were dropped or delayed on the way, and not because of any silence. The edge follows
 * such a leader only as far as it would with live sources, so that a pause of the input makes no result late.
 *
 * @param timeMs the time that the slowest input has reached; no node behind the edge may pass it
 * @param limitMs the time up to which the edge may follow another one, because it is silent
 * @param heldLimitMs the same if the other edge has no further sources. It does not pass a held result
 * @param leaderMs the time that its fastest input had one idle time ago; silent edges that it meets follow this
 * @param floorMs the time that nodes behind the edge may take even if no record reaches them
 * @param parentFloorMs the same for the next node only: the time of a source or window, all of whose records it receives
 * @param leadMs how far the task's records may be ahead of those still to come
 * @param sharedLeadMs the same for the records of all tasks; negative if the inputs' time has passed their records
 * @param delayMs how far operators upstream emit their held results behind their own time. The delays of successive ones add up
 * @param idle whether all inputs are idle
 * @param sources the source partitions whose records can reach the edge, through any repartition topics
 */
record Watermark(
        long timeMs,
        long limitMs,
        long heldLimitMs,
        long leaderMs,
        long floorMs,
        long parentFloorMs,
        long leadMs,
        long sharedLeadMs,
        long delayMs,
        boolean idle,
        Set<TopicPartition> sources) {
    /** The event time before the first record. It is less than every timestamp. */
    static final long UNKNOWN = -1;

    /** Returns the watermark of several edges taken together; null if no input of the task reaches any. */
    static <T> @Nullable Watermark of(Collection<T> edges, Function<T, @Nullable Watermark> ofEdge) {
        return edges.stream()
                .map(ofEdge)
                .filter(Objects::nonNull)
                .reduce(Watermark::and)
                .orElse(null);
    }

    private Watermark and(Watermark other) {
        long bothMs = Math.max(leaderMs, other.leaderMs);
        return new Watermark(
                Math.min(timeBeside(other, bothMs), other.timeBeside(this, bothMs)),
                Math.min(limitMs, other.limitMs),
                Math.min(heldLimitMs, other.heldLimitMs),
                bothMs,
                Math.min(floorMs, other.floorMs),
                Math.max(parentFloorMs, other.parentFloorMs),
                Math.max(leadMs, other.leadMs),
                Math.max(sharedLeadMs, other.sharedLeadMs),
                Math.max(delayMs, other.delayMs),
                idle && other.idle,
                sources.containsAll(other.sources)
                        ? sources
                        : Sets.union(sources, other.sources).immutableCopy());
    }

    private long timeBeside(Watermark other, long bothLeaderMs) {
        return following(timeMs, sources.containsAll(other.sources) ? heldLimitMs : limitMs, bothLeaderMs - delayMs);
    }

    /** The one rule for silence: returns the time of a writer, input or edge that may follow a leader up to a limit. */
    static long following(long timeMs, long limitMs, long leaderMs) {
        return Math.max(timeMs, Math.min(limitMs, leaderMs));
    }

    /**
     * Returns the time of a node behind this edge. It follows the node's newest timestamp and not the inputs' time,
     * because records that were dropped on the way must close no window.
     *
     * @param newestMs the highest timestamp that the node has received in this task
     * @param sharedNewestMs the same in any task
     */
    long timeOf(long newestMs, long sharedNewestMs) {
        long sharedMs = sharedNewestMs == UNKNOWN ? UNKNOWN : LongMath.saturatedSubtract(sharedNewestMs, sharedLeadMs);
        return Math.max(UNKNOWN, Math.min(timeMs, Longs.max(floorMs, parentFloorMs, newestMs - leadMs, sharedMs)));
    }

    /** Returns the watermark behind a node, whose calls or timers hold time. While it is busy, it is not idle. */
    Watermark behindNode(@Nullable OperatorWork work, long parentFloor) {
        long heldMs = work == null ? Long.MAX_VALUE : work.earliestPendingMs();
        long time = Math.min(timeMs, heldMs);
        long limit = Math.min(limitMs, heldMs);
        long heldLimit = Math.min(heldLimitMs, heldMs);
        boolean isIdle = idle && (work == null || !work.isBusy());
        return new Watermark(
                time, limit, heldLimit, leaderMs, floorMs, parentFloor, leadMs, sharedLeadMs, delayMs, isIdle, sources);
    }

    /** Returns this watermark for an edge on which a record of any timestamp may come. */
    Watermark stopped() {
        return new Watermark(
                UNKNOWN,
                UNKNOWN,
                UNKNOWN,
                leaderMs,
                floorMs,
                parentFloorMs,
                leadMs,
                sharedLeadMs,
                delayMs,
                idle,
                sources);
    }

    /**
     * Returns the watermark behind a user's processor that adds {@code shiftMs} to timestamps. If it may hold records,
     * time advances only with records; if it may forward them from a punctuation, only with those of this task, which
     * follow all of its inputs. The leader never rises, because timers may forward to a silent edge after the reading.
     */
    Watermark behindProcessor(long shiftMs, boolean hasStores, boolean punctuates) {
        long floor = hasStores || punctuates || floorMs == UNKNOWN ? UNKNOWN : LongMath.saturatedAdd(floorMs, shiftMs);
        long sharedLead = punctuates ? Long.MAX_VALUE : sharedLeadMs;
        long limit = LongMath.saturatedAdd(limitMs, shiftMs);
        long heldLimit = LongMath.saturatedAdd(heldLimitMs, shiftMs);
        long time = punctuates ? limit : LongMath.saturatedAdd(timeMs, shiftMs);
        long leader = Math.max(UNKNOWN, LongMath.saturatedAdd(leaderMs, Math.min(0, shiftMs)));
        return new Watermark(
                time, limit, heldLimit, leader, floor, UNKNOWN, leadMs, sharedLead, delayMs, idle, sources);
    }
}
