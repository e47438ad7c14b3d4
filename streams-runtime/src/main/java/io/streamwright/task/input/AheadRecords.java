package io.streamwright.task.input;

import com.google.common.math.LongMath;
import io.streamwright.loop.Clock;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Decides how far a record that is ahead of the wall clock advances its partition's time.
 *
 * <p>Such a record may come from one producer with a wrong clock, so it must not make the records of the others late. Time follows it
 * only as far as the partition has shown that no punctual record is to be expected:
 *
 * <ul>
 *   <li>to the wall clock, once that has passed the first of an unbroken run of such records. Our own clock may be the wrong one;
 *   <li>to its timestamp, once that run makes up nearly all of the partition or has lasted {@link #RECENT_MS}, as with forecasts. A new
 *       partition counts as having had one punctual record, and a run is not nearly all while a punctual record is queued behind it.
 * </ul>
 *
 * <p>Confined to the task's thread. None of its state is committed: to forget a run only delays time.
 */
public final class AheadRecords {
    /** For how long after its last punctual record a partition is expected to get another one. */
    public static final long RECENT_MS = Duration.ofHours(1).toMillis();

    /** Far enough for simulations and for tests with a clock at the epoch, but not for microseconds. */
    public static final long PLAUSIBLE_AHEAD_MS = Duration.ofDays(100 * 365).toMillis();

    private static final int RUN_PER_PUNCTUAL_RECORD = 9;
    private static final int SEARCHED_RECORDS = 1_000;
    private static final long MANY_RECORDS = Long.MAX_VALUE / 2;

    private final long toleranceMs;
    private final Clock clock;

    /** The highest timestamp that is known to be punctual without reading the wall clock again. */
    private long limitMs;

    private long punctualRecords;
    private boolean hadForecasts;
    private long runRecords;
    private boolean isInRun;
    private long runStartedAtMs;
    private long runFirstTimestamp;

    /** Creates the rule for one partition, whose records are punctual up to {@code toleranceMs} ahead of the wall clock. */
    public AheadRecords(long toleranceMs, Clock clock) {
        this.toleranceMs = toleranceMs;
        this.clock = clock;
    }

    /** Creates the same rule for other records. */
    public AheadRecords forOthers() {
        return new AheadRecords(toleranceMs, clock);
    }

    public boolean isAhead(long timestamp) {
        if (timestamp > limitMs) {
            limitMs = LongMath.saturatedAdd(clock.nowMs(), toleranceMs);
        }
        return timestamp > limitMs;
    }

    /** Takes the partition's next record, and returns the time that it has reached with that; -1 if it does not advance. */
    public long admit(long timestamp) {
        return admit(timestamp, () -> false);
    }

    /** As {@link #admit(long)}, given whether a punctual record is queued behind that one. */
    long admit(long timestamp, BooleanSupplier isPunctualQueued) {
        if (!isAhead(timestamp)) {
            punctualRecords++;
            isInRun = false;
            return timestamp;
        }
        long nowMs = clock.nowMs();
        if (!isInRun) {
            isInRun = true;
            runRecords = 0;
            runStartedAtMs = nowMs;
            runFirstTimestamp = timestamp;
        }
        if (++runRecords == 1) {
            return TaskTime.UNKNOWN;
        }
        boolean isNearlyAll = runRecords / RUN_PER_PUNCTUAL_RECORD >= Math.max(punctualRecords, hadForecasts ? 0 : 1)
                && (runRecords >= SEARCHED_RECORDS || !isPunctualQueued.getAsBoolean());
        boolean hasLasted = nowMs - runStartedAtMs >= RECENT_MS && timestamp - nowMs <= PLAUSIBLE_AHEAD_MS;
        if (isNearlyAll || hasLasted) {
            return timestamp;
        }
        return runFirstTimestamp <= limitMs ? nowMs : TaskTime.UNKNOWN;
    }

    /** Continues at a committed partition time, which is all that is known of the records that an earlier owner has read. */
    public void rewind(long partitionTimeMs) {
        runRecords = 0;
        hadForecasts = isAhead(partitionTimeMs);
        if (partitionTimeMs == TaskTime.UNKNOWN || hadForecasts) {
            punctualRecords = 0;
        } else if (punctualRecords == 0) {
            punctualRecords = MANY_RECORDS;
        }
    }
}
