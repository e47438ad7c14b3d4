package io.streamwright.kstream;

import java.util.Map;

/**
 * Defines windows, possibly overlapping, whose bounds do not depend on the records. Immutable.
 *
 * <p>In a subclass, lengths may vary, and the start identifies a window. Store queries report the start plus
 * {@code size()} as its end.
 *
 * @param <W> the windows
 */
public abstract class Windows<W extends Window> {

    /** The grace period of windows that close as soon as they end. */
    protected static final long NO_GRACE_PERIOD = 0L;

    /**
     * 24 hours in milliseconds. Deprecated factory methods subtract the window size from it to get their default grace
     * period.
     */
    protected static final long DEPRECATED_DEFAULT_24_HR_GRACE_PERIOD = 24 * 60 * 60 * 1000L;

    /** Constructor for subclasses, which define the window bounds. */
    protected Windows() {}

    /** Returns the windows that contain a timestamp (epoch milliseconds), keyed by start time in ascending order. */
    public abstract Map<Long, W> windowsFor(long timestamp);

    /** Returns the size of the windows, in ms. */
    public abstract long size();

    /** Returns how long a window accepts records after its end, in milliseconds of stream time. */
    public abstract long gracePeriodMs();
}
