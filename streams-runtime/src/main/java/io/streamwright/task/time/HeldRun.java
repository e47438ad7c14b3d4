package io.streamwright.task.time;

import static io.streamwright.task.time.Watermark.UNKNOWN;

import io.streamwright.task.input.AheadRecords;
import io.streamwright.task.input.OffsetValues;

/**
 * Decides how far an unbroken run of held timestamps advances the time of one operator or store.
 *
 * <p>That time may lag its partitions', as behind a filter that keeps a slower producer's records. To catch up would make those late. To stand still
 * would stop an operator whose only input is an aggregate that has kept a wrong timestamp. So the run keeps the lag. It catches up only when no other
 * timestamp is to be expected, as with forecasts: once the partitions have reached the run's first timestamp, or have advanced by {@link
 * AheadRecords#RECENT_MS}.
 *
 * <p>Confined to the task's thread. The names under which it saves its times are a stored format.
 */
final class HeldRun {
    private final String lagKey;
    private final String catchUpKey;
    private long lagMs;

    /** The partitions' time at which the lag ends; {@link Watermark#UNKNOWN} outside a run. */
    private long catchUpMs;

    HeldRun(String owner, OffsetValues saved) {
        this.lagKey = "lag/" + owner;
        this.catchUpKey = "catch-up/" + owner;
        this.lagMs = saved.get(lagKey, 0);
        this.catchUpMs = saved.get(catchUpKey, UNKNOWN);
    }

    /**
     * Takes the next timestamp, and returns the time to which it advances the owner.
     *
     * @param reachedMs the partitions' time if the timestamp is held, and otherwise the timestamp
     * @param ownMs the owner's time so far
     */
    long admit(long timestamp, long reachedMs, long ownMs) {
        if (reachedMs >= timestamp) {
            end();
        } else if (catchUpMs == UNKNOWN && reachedMs != UNKNOWN) {
            lagMs = Math.max(0, reachedMs - Math.max(0, ownMs));
            catchUpMs = reachedMs + Math.min(timestamp - reachedMs, AheadRecords.RECENT_MS);
        }
        return lagging(reachedMs);
    }

    /** Takes a timestamp that is not held. */
    void end() {
        catchUpMs = UNKNOWN;
    }

    /** Returns the owner's time for a time of the partitions. */
    long lagging(long reachedMs) {
        return reachedMs < catchUpMs ? Math.max(UNKNOWN, reachedMs - lagMs) : reachedMs;
    }

    void save(OffsetValues saved) {
        if (catchUpMs != UNKNOWN) {
            saved.put(lagKey, lagMs);
            saved.put(catchUpKey, catchUpMs);
        }
    }
}
