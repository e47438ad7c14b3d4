package io.streamwright.kstream;

import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Fixed-size windows aligned to record timestamps, one for each distinct set of a key's records within the time
 * difference (KIP-450). Immutable.
 *
 * <p>The window size is the time difference, and both bounds are inclusive. Each record creates the window ending at
 * its timestamp and, if a later record falls into it, the window starting one millisecond after it. Windows that would
 * start before the epoch are replaced by one starting at 0.
 */
public final class SlidingWindows {

    private final long timeDifferenceMs;
    private final long graceMs;

    private SlidingWindows(long timeDifferenceMs, long graceMs) {
        if (timeDifferenceMs <= 0) {
            throw new IllegalArgumentException("sliding windows need a positive time difference, got "
                    + timeDifferenceMs + " ms: for records of the same millisecond take TimeWindows of one");
        }
        this.timeDifferenceMs = timeDifferenceMs;
        this.graceMs = graceMs;
    }

    /**
     * Returns sliding windows without a grace period.
     *
     * @param timeDifference the maximum time between two records of a window
     * @throws IllegalArgumentException if the difference is not positive
     */
    public static SlidingWindows ofTimeDifferenceWithNoGrace(Duration timeDifference) throws IllegalArgumentException {
        return ofTimeDifferenceAndGrace(timeDifference, Duration.ZERO);
    }

    /**
     * Returns sliding windows that accept records until stream time passes their end plus the grace period.
     *
     * @param timeDifference the maximum time between two records of a window
     * @param afterWindowEnd the grace period
     * @throws IllegalArgumentException if the difference is not positive or the grace period negative
     */
    public static SlidingWindows ofTimeDifferenceAndGrace(Duration timeDifference, Duration afterWindowEnd)
            throws IllegalArgumentException {
        return new SlidingWindows(Periods.ms(timeDifference, "timeDifference"), Periods.graceMs(afterWindowEnd));
    }

    /** Returns the window size, which is the maximum time between two records of a window, in milliseconds. */
    public long timeDifferenceMs() {
        return timeDifferenceMs;
    }

    /** Returns how long a window accepts records after its end, in milliseconds of stream time. */
    public long gracePeriodMs() {
        return graceMs;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other
                || (other instanceof SlidingWindows that
                        && timeDifferenceMs == that.timeDifferenceMs
                        && graceMs == that.graceMs);
    }

    @Override
    public int hashCode() {
        return Objects.hash(timeDifferenceMs, graceMs);
    }

    @Override
    public String toString() {
        return "SlidingWindows{timeDifferenceMs=" + timeDifferenceMs + ", graceMs=" + graceMs + "}";
    }
}
