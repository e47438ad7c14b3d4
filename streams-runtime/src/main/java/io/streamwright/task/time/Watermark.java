package io.streamwright.task.time;

import com.google.common.math.LongMath;
import com.google.common.primitives.Longs;

/**
 * What is known about the timestamps of the records that are still to come on one edge of a task's topology.
 *
 * @param timeMs the time that the slowest input has reached; no node behind the edge may pass it
 * @param floorMs the time that nodes behind the edge may take even if no record reaches them
 * @param leadMs how far the task's records may be ahead of those still to come
 * @param sharedLeadMs the same for the records of all tasks of the sub-topology; negative if the inputs' time has passed
 *     their records
 * @param delayMs how far operators upstream emit their held results behind their own time
 * @param idle whether all inputs are idle
 */
record Watermark(long timeMs, long floorMs, long leadMs, long sharedLeadMs, long delayMs, boolean idle) {
    /** The event time before the first record. It is less than every timestamp. */
    static final long UNKNOWN = -1;

    /** Returns the watermark of this edge and another, taken together. */
    Watermark and(Watermark other) {
        return new Watermark(
                Math.min(timeMs, other.timeMs),
                Math.min(floorMs, other.floorMs),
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
     * @param parentMs the time of a parent that forwards all of its records to the node
     */
    long timeOf(long newestMs, long sharedNewestMs, long parentMs) {
        long ownMs = newestMs - leadMs;
        long sharedMs = sharedNewestMs == UNKNOWN ? UNKNOWN : LongMath.saturatedSubtract(sharedNewestMs, sharedLeadMs);
        return Math.max(UNKNOWN, Math.min(timeMs, Longs.max(floorMs, parentMs, ownMs, sharedMs)));
    }

    /** Returns the watermark behind a processor that adds {@code shiftMs} to timestamps. */
    Watermark shifted(long shiftMs) {
        return new Watermark(
                LongMath.saturatedAdd(timeMs, shiftMs),
                floorMs == UNKNOWN ? UNKNOWN : LongMath.saturatedAdd(floorMs, shiftMs),
                leadMs,
                sharedLeadMs,
                delayMs,
                idle);
    }

    /** Returns a watermark under which time advances only with records, those of other tasks included. */
    Watermark withoutFloor() {
        return new Watermark(timeMs, UNKNOWN, leadMs, sharedLeadMs, delayMs, idle);
    }

    /** Returns a watermark under which time advances only with the records of this task. */
    Watermark ownRecordsOnly() {
        return new Watermark(timeMs, UNKNOWN, leadMs, Long.MAX_VALUE, delayMs, idle);
    }
}
