package io.streamwright.task.time;

import com.google.common.math.LongMath;
import io.streamwright.task.input.InputQueue;
import io.streamwright.task.input.OffsetValues;

/**
 * Advances the event time of a source partition at the pace of the wall clock while it is caught up and silent, so that
 * windows close without new records.
 *
 * <p>Time counts only while readings show no unread input. Downtime, outages, drains and backlogs therefore close no window.
 *
 * <p>Confined to the task's thread.
 */
final class IdleAdvance {
    /** How often a silent partition's time advances. Each advance costs a commit. */
    private static final long STEP_MS = 1_000;

    private final InputQueue queue;
    private final long delayMs;
    private final String key;

    private Reading last = Reading.NONE;
    private long silentAtPosition = -1;
    private long silentSinceMs;
    private long baseMs;
    private long lastStep;
    private long advancedMs;

    IdleAdvance(InputQueue queue, long delayMs, OffsetValues saved) {
        this.queue = queue;
        this.delayMs = delayMs;
        this.key = "idle/" + queue.partition().topic();
        this.advancedMs = saved.get(key);
    }

    /** Takes a new reading, and returns the time that the partition has reached by the wall clock. */
    long next(Reading reading, boolean holdsWallClock) {
        long position = queue.consumedOffset() + queue.handedRecords();
        boolean isSilent = silentAtPosition == position && queue.size() == 0;
        boolean hadOutage = reading.outages() != last.outages();
        long nowMs = reading.wallClockMs();
        last = reading;
        if (queue.consumedOffset() < reading.endOffset(queue.partition()) || holdsWallClock) {
            silentAtPosition = -1;
        } else if (!isSilent || hadOutage) {
            silentAtPosition = position;
            silentSinceMs = nowMs;
            baseMs = timeMs();
        } else if (baseMs != Watermark.UNKNOWN && nowMs - silentSinceMs > delayMs && nowMs / STEP_MS != lastStep) {
            lastStep = nowMs / STEP_MS;
            advancedMs = Math.max(advancedMs, LongMath.saturatedAdd(baseMs, nowMs - silentSinceMs - delayMs));
        }
        return advancedMs;
    }

    /**
     * Returns the time that the partition has reached, through records or by the wall clock. An absurd timestamp is ignored,
     * because it does no harm as long as the topology filters its record out.
     */
    long timeMs() {
        return Math.max(advancedMs, last.plausible(queue.partitionTime()));
    }

    void save(OffsetValues saved) {
        if (advancedMs > last.plausible(queue.partitionTime())) {
            saved.put(key, advancedMs);
        }
    }
}
