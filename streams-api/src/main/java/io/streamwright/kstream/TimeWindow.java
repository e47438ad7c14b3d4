package io.streamwright.kstream;

/** A fixed-size window with an inclusive start and an exclusive end. Immutable. */
public class TimeWindow extends Window {

    /**
     * Creates a window with bounds in milliseconds since the epoch.
     *
     * @throws IllegalArgumentException if the start is negative or the end is not after it
     */
    public TimeWindow(long startMs, long endMs) throws IllegalArgumentException {
        super(startMs, endMs);
        if (startMs == endMs) {
            throw new IllegalArgumentException("a time window needs a size: startMs=endMs=" + startMs);
        }
    }

    /**
     * Returns the window with the given start (epoch milliseconds) and size, capping its end at {@code Long.MAX_VALUE}.
     */
    public static TimeWindow ofSize(long startMs, long sizeMs) {
        long endMs = startMs + sizeMs;
        return new TimeWindow(startMs, endMs < 0 ? Long.MAX_VALUE : endMs);
    }

    @Override
    public boolean overlap(Window other) throws IllegalArgumentException {
        if (getClass() != other.getClass()) {
            throw new IllegalArgumentException("a " + getClass().getName() + " cannot be compared with a "
                    + other.getClass().getName());
        }
        return startMs < other.end() && other.start() < endMs;
    }
}
