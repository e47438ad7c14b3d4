package io.streamwright.reset;

import java.time.Duration;
import java.time.Instant;

/**
 * The position from which an application reads its input after a reset.
 *
 * @param kind how to interpret {@code number}
 * @param number an offset, an offset shift, a timestamp in epoch milliseconds or an age in milliseconds; 0 if unused
 */
public record StartingPoint(Kind kind, long number) {

    /** The ways to specify a starting point. */
    public enum Kind {
        /** The earliest retained record. */
        EARLIEST,
        /** The end of the partition. */
        LATEST,
        /** An offset, the same in each partition. */
        OFFSET,
        /** The first record at or after a timestamp. */
        TIME,
        /** The first record no older than a given age. */
        AGE,
        /** The committed offset plus a shift, which may be negative. */
        SHIFT
    }

    public StartingPoint {
        if ((kind == Kind.OFFSET || kind == Kind.AGE) && number < 0) {
            throw new IllegalArgumentException(
                    (kind == Kind.AGE ? "an age in milliseconds" : "an offset") + " is 0 or more, not " + number);
        }
    }

    /** Starts at the earliest retained record of each partition. */
    public static StartingPoint earliest() {
        return new StartingPoint(Kind.EARLIEST, 0);
    }

    /** Starts at the end of each partition, skipping all existing records. */
    public static StartingPoint latest() {
        return new StartingPoint(Kind.LATEST, 0);
    }

    /** Starts at the same offset in each partition, clamped to the available range. */
    public static StartingPoint offset(long offset) {
        return new StartingPoint(Kind.OFFSET, offset);
    }

    /** Starts at the first record whose timestamp is at or after {@code time}. */
    public static StartingPoint time(Instant time) {
        return new StartingPoint(Kind.TIME, time.toEpochMilli());
    }

    /** Starts at the first record that is no older than {@code age} at the time of the reset. */
    public static StartingPoint ago(Duration age) {
        return new StartingPoint(Kind.AGE, age.toMillis());
    }

    /**
     * Shifts each committed offset forward, or backward if {@code offsets} is negative. A partition without a committed
     * offset starts at its earliest record.
     */
    public static StartingPoint shiftedBy(long offsets) {
        return new StartingPoint(Kind.SHIFT, offsets);
    }
}
