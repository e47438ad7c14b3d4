package io.streamwright.kstream;

import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Windows that group the records of a key into sessions separated by an inactivity gap (KIP-94). Immutable.
 *
 * <p>A session spans its first to its last record, both inclusive. A record within the gap of several sessions merges
 * them.
 */
public final class SessionWindows {

    private final long gapMs;
    private final long graceMs;

    private SessionWindows(long gapMs, long graceMs) {
        if (gapMs < 0) {
            throw new IllegalArgumentException("an inactivity gap cannot be negative: " + gapMs + " ms");
        }
        this.gapMs = gapMs;
        this.graceMs = graceMs;
    }

    /**
     * Returns session windows that close when stream time passes their end plus the gap.
     *
     * @param inactivityGap the maximum time between consecutive records of a session
     * @throws IllegalArgumentException if the gap is negative
     */
    public static SessionWindows ofInactivityGapWithNoGrace(Duration inactivityGap) {
        return ofInactivityGapAndGrace(inactivityGap, Duration.ZERO);
    }

    /**
     * Returns session windows that close when stream time passes their end plus the gap and grace period.
     *
     * @param inactivityGap the maximum time between consecutive records of a session
     * @param afterWindowEnd the grace period
     * @throws IllegalArgumentException if the gap or the grace period is negative
     */
    public static SessionWindows ofInactivityGapAndGrace(Duration inactivityGap, Duration afterWindowEnd) {
        return new SessionWindows(Periods.ms(inactivityGap, "inactivityGap"), Periods.graceMs(afterWindowEnd));
    }

    /** Returns how long a session accepts records after its end plus the gap, in milliseconds of stream time. */
    public long gracePeriodMs() {
        return graceMs;
    }

    /** Returns the maximum time between consecutive records of a session, in milliseconds. */
    public long inactivityGap() {
        return gapMs;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other
                || (other instanceof SessionWindows that && gapMs == that.gapMs && graceMs == that.graceMs);
    }

    @Override
    public int hashCode() {
        return Objects.hash(gapMs, graceMs);
    }

    @Override
    public String toString() {
        return "SessionWindows{gapMs=" + gapMs + ", graceMs=" + graceMs + "}";
    }
}
