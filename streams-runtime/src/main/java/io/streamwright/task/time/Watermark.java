package io.streamwright.task.time;

import com.google.common.math.LongMath;
import com.google.common.primitives.Longs;
import java.util.Collection;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What is known about the timestamps of the records that are still to come on one edge of a task's topology.
 *
 * @param timeMs the time that the slowest input has reached; no node behind the edge may pass it
 * @param floorMs the time that nodes behind the edge may take even if no record reaches them
 * @param parentFloorMs the same for the next node only: the time of a source or window, all of whose records it receives
 * @param leadMs how far the task's records may be ahead of those still to come
 * @param sharedLeadMs the same for the records of all tasks of the sub-topology; negative if the inputs' time has passed
 *     their records
 * @param delayMs how far operators upstream emit their held results behind their own time
 * @param idle whether all inputs are idle
 */
record Watermark(
        long timeMs, long floorMs, long parentFloorMs, long leadMs, long sharedLeadMs, long delayMs, boolean idle) {
    /** The event time before the first record. It is less than every timestamp. */
    static final long UNKNOWN = -1;

    /** Returns the watermark of several edges taken together; null if no input of the task reaches any. */
    static <T> @Nullable Watermark of(Collection<T> edges, Function<T, @Nullable Watermark> ofEdge) {
        Watermark all = null;
        for (T edge : edges) {
            Watermark one = ofEdge.apply(edge);
            all = all == null ? one : one == null ? all : all.and(one);
        }
        return all;
    }

    private Watermark and(Watermark other) {
        return new Watermark(
                Math.min(timeMs, other.timeMs),
                Math.min(floorMs, other.floorMs),
                Math.max(parentFloorMs, other.parentFloorMs),
                Math.max(leadMs, other.leadMs),
                Math.max(sharedLeadMs, other.sharedLeadMs),
                Math.max(delayMs, other.delayMs),
                idle && other.idle);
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

    /** Returns the watermark behind a node that holds records from a time on. While it is busy, it is not idle. */
    Watermark heldAt(long earliestMs, boolean isBusy) {
        return new Watermark(
                Math.min(timeMs, earliestMs), floorMs, parentFloorMs, leadMs, sharedLeadMs, delayMs, idle && !isBusy);
    }

    Watermark withParentFloor(long newMs) {
        return new Watermark(timeMs, floorMs, newMs, leadMs, sharedLeadMs, delayMs, idle);
    }

    /**
     * Returns the watermark behind a user's processor that adds {@code shiftMs} to timestamps. If it may hold records,
     * time advances only with records; if it may forward them from a punctuation, only with those of this task.
     */
    Watermark behindProcessor(long shiftMs, boolean hasStores, boolean punctuates) {
        long floor = hasStores || punctuates || floorMs == UNKNOWN ? UNKNOWN : LongMath.saturatedAdd(floorMs, shiftMs);
        long sharedLead = punctuates ? Long.MAX_VALUE : sharedLeadMs;
        return new Watermark(LongMath.saturatedAdd(timeMs, shiftMs), floor, UNKNOWN, leadMs, sharedLead, delayMs, idle);
    }
}
