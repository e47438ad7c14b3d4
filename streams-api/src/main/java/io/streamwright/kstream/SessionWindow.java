package io.streamwright.kstream;

/** A window from the first to the last record of a session, both inclusive. Immutable. */
public final class SessionWindow extends Window {

    /**
     * Creates a session window with inclusive bounds, in milliseconds since the epoch.
     *
     * @throws IllegalArgumentException if the start is negative, or the end is before it
     */
    public SessionWindow(long startMs, long endMs) throws IllegalArgumentException {
        super(startMs, endMs);
    }

    @Override
    public boolean overlap(Window other) throws IllegalArgumentException {
        if (getClass() != other.getClass()) {
            throw new IllegalArgumentException("a " + getClass().getName() + " cannot be compared with a "
                    + other.getClass().getName());
        }
        return startMs <= other.end() && other.start() <= endMs;
    }
}
