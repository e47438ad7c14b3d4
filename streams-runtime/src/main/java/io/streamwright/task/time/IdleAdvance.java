package io.streamwright.task.time;

import com.google.common.math.LongMath;
import io.streamwright.task.input.InputQueue;
import io.streamwright.task.input.SavedTimes;

/**
 * Advances the event time of a source partition at the pace of the wall clock while it is caught up and idle, so that
 * windows close without new records.
 *
 * <p>Time counts only while periodic checks of the end offset show no unread input. Downtime and backlogs therefore
 * close no window.
 *
 * <p>Confined to the task's thread.
 */
final class IdleAdvance {
    /** How often an idle partition's time advances. Each advance costs a commit. */
    private static final long STEP_MS = 1_000;

    private final InputQueue queue;
    private final long delayMs;
    private final String key;

    private long wallClockMs = UpstreamSample.NEVER;
    private long idleAtOffset = -1;
    private long idleSinceMs;
    private long baseMs;
    private long lastStep;
    private long pendingMs;
    private long appliedMs;

    IdleAdvance(InputQueue queue, long delayMs, SavedTimes saved) {
        this.queue = queue;
        this.delayMs = delayMs;
        this.key = "idle/" + queue.partition().topic();
        this.appliedMs = saved.get(key);
        this.pendingMs = appliedMs;
    }

    void update(UpstreamSample sample) {
        wallClockMs = sample.wallClockMs();
        if (queue.consumedOffset() < sample.endOffset(queue.partition())) {
            idleAtOffset = -1;
        } else if (!isIdle()) {
            idleAtOffset = queue.consumedOffset();
            idleSinceMs = sample.wallClockMs();
            baseMs = Math.max(pendingMs, partitionTimeMs());
        } else if (baseMs != SavedTimes.NONE
                && sample.wallClockMs() - idleSinceMs > delayMs
                && sample.wallClockMs() / STEP_MS != lastStep) {
            lastStep = sample.wallClockMs() / STEP_MS;
            pendingMs =
                    Math.max(pendingMs, LongMath.saturatedAdd(baseMs, sample.wallClockMs() - idleSinceMs - delayMs));
        }
    }

    /** Ignores an absurd timestamp, which does no harm as long as the topology filters its record out. */
    private long partitionTimeMs() {
        return FutureTimestamps.isPlausible(queue.partitionTime(), wallClockMs)
                ? queue.partitionTime()
                : SavedTimes.NONE;
    }

    private boolean isIdle() {
        return idleAtOffset == queue.consumedOffset() && queue.size() == 0;
    }

    boolean canAdvance() {
        return pendingMs > appliedMs;
    }

    void advance() {
        appliedMs = pendingMs;
    }

    /**
     * Returns the event time that the partition has reached, through records or by following the wall clock while idle;
     * {@link Long#MAX_VALUE} if it is idle and never had a record.
     */
    long floorMs() {
        long timeMs = Math.max(appliedMs, partitionTimeMs());
        return timeMs == SavedTimes.NONE && isIdle() ? Long.MAX_VALUE : timeMs;
    }

    void save(SavedTimes saved) {
        if (appliedMs > partitionTimeMs()) {
            saved.put(key, appliedMs);
        }
    }
}
