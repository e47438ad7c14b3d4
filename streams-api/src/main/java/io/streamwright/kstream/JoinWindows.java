package io.streamwright.kstream;

import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The maximum timestamp difference between matching records of a stream-stream join. Immutable.
 *
 * <p>A left record joins the right records from {@link #beforeMs} before its timestamp to {@link #afterMs} after it,
 * both inclusive. Either may be negative as long as the sum is not: with -5 and 10 the right record must be 5 to 10 ms
 * later.
 */
public class JoinWindows extends Windows<Window> {

    /**
     * A right record matches only if its timestamp is at least the left record's minus this many ms, which may be
     * negative.
     */
    public final long beforeMs;

    /**
     * A right record matches only if its timestamp is at most the left record's plus this many ms, which may be
     * negative.
     */
    public final long afterMs;

    private final long graceMs;

    /** Whether a left or outer join emits an unmatched record only after its window has closed. */
    protected final boolean enableSpuriousResultFix;

    /** Creates a copy of the given join windows. */
    protected JoinWindows(JoinWindows joinWindows) {
        this(joinWindows.beforeMs, joinWindows.afterMs, joinWindows.graceMs, joinWindows.enableSpuriousResultFix);
    }

    private JoinWindows(long beforeMs, long afterMs, long graceMs, boolean enableSpuriousResultFix) {
        if (sum(beforeMs, afterMs) < 0) {
            throw new IllegalArgumentException("before=" + beforeMs + " ms and after=" + afterMs
                    + " ms leave no time in which records could join: their sum cannot be negative");
        }
        this.beforeMs = beforeMs;
        this.afterMs = afterMs;
        this.graceMs = graceMs;
        this.enableSpuriousResultFix = enableSpuriousResultFix;
    }

    private static long sum(long beforeMs, long afterMs) {
        try {
            return Math.addExact(beforeMs, afterMs);
        } catch (ArithmeticException e) {
            throw new IllegalArgumentException(
                    "before=" + beforeMs + " ms and after=" + afterMs + " ms are too far apart for a long", e);
        }
    }

    /**
     * Returns join windows without a grace period.
     *
     * @param timeDifference the maximum timestamp difference, in either direction
     * @throws IllegalArgumentException if it is negative or overflows a {@code long} in milliseconds
     */
    public static JoinWindows ofTimeDifferenceWithNoGrace(Duration timeDifference) {
        return ofTimeDifferenceAndGrace(timeDifference, Duration.ofMillis(NO_GRACE_PERIOD));
    }

    /**
     * Returns join windows that accept records until stream time passes their end plus the grace period.
     *
     * @param timeDifference the maximum timestamp difference, in either direction
     * @param afterWindowEnd the grace period
     * @throws IllegalArgumentException if either is negative or overflows a {@code long} in milliseconds
     */
    public static JoinWindows ofTimeDifferenceAndGrace(Duration timeDifference, Duration afterWindowEnd) {
        long differenceMs = Periods.ms(timeDifference, "timeDifference");
        return new JoinWindows(differenceMs, differenceMs, Periods.graceMs(afterWindowEnd), true);
    }

    /**
     * Joins records at most this far apart, with a grace period of 24 hours minus the window size. Left and outer joins
     * emit an unmatched record at once, even if its partner arrives later.
     *
     * @deprecated use {@link #ofTimeDifferenceAndGrace}
     */
    @Deprecated
    public static JoinWindows of(Duration timeDifference) {
        long differenceMs = Periods.ms(timeDifference, "timeDifference");
        long graceMs = Math.max(0, DEPRECATED_DEFAULT_24_HR_GRACE_PERIOD - sum(differenceMs, differenceMs));
        return new JoinWindows(differenceMs, differenceMs, graceMs, false);
    }

    /**
     * Returns windows with another grace period. Allowed only for windows created by {@link #of}.
     *
     * @deprecated use {@link #ofTimeDifferenceAndGrace}
     */
    @Deprecated
    public JoinWindows grace(Duration afterWindowEnd) {
        if (enableSpuriousResultFix) {
            throw new IllegalStateException(
                    "the grace period is already set: pass it to ofTimeDifferenceAndGrace instead");
        }
        return new JoinWindows(beforeMs, afterMs, Periods.graceMs(afterWindowEnd), false);
    }

    /**
     * Returns a copy with the given limit on how much earlier than a left record a matching right record may be.
     *
     * @param timeDifference if negative, the right record must be at least that much later
     * @throws IllegalArgumentException if the sum of the {@code before} and {@code after} limits is negative or
     *     overflows a {@code long} in milliseconds
     */
    public JoinWindows before(Duration timeDifference) throws IllegalArgumentException {
        return new JoinWindows(Periods.ms(timeDifference, "timeDifference"), afterMs, graceMs, enableSpuriousResultFix);
    }

    /**
     * Returns a copy with the given limit on how much later than a left record a matching right record may be.
     *
     * @param timeDifference if negative, the right record must be at least that much earlier
     * @throws IllegalArgumentException if the sum of the {@code before} and {@code after} limits is negative or
     *     overflows a {@code long} in milliseconds
     */
    public JoinWindows after(Duration timeDifference) throws IllegalArgumentException {
        return new JoinWindows(
                beforeMs, Periods.ms(timeDifference, "timeDifference"), graceMs, enableSpuriousResultFix);
    }

    /**
     * Not supported, because join windows are relative to each record.
     *
     * @throws UnsupportedOperationException always
     */
    @Override
    public Map<Long, Window> windowsFor(long timestamp) {
        throw new UnsupportedOperationException(
                "JoinWindows does not support windowsFor: its windows are relative to each record");
    }

    @Override
    public long size() {
        return beforeMs + afterMs;
    }

    @Override
    public long gracePeriodMs() {
        return graceMs;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other
                || (other instanceof JoinWindows that
                        && beforeMs == that.beforeMs
                        && afterMs == that.afterMs
                        && graceMs == that.graceMs);
    }

    @Override
    public int hashCode() {
        return Objects.hash(beforeMs, afterMs, graceMs);
    }

    @Override
    public String toString() {
        return "JoinWindows{beforeMs=" + beforeMs + ", afterMs=" + afterMs + ", graceMs=" + graceMs + "}";
    }
}
