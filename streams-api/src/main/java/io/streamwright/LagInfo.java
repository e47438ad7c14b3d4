package io.streamwright;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The lag of a store partition behind its changelog (KIP-535). The store of a running active task has no lag.
 * Immutable.
 */
public class LagInfo {

    private final long currentOffsetPosition;
    private final long endOffsetPosition;

    /** Creates an instance from the next changelog offset to restore and the end offset. For use by the engine. */
    public LagInfo(long currentOffsetPosition, long endOffsetPosition) {
        this.currentOffsetPosition = currentOffsetPosition;
        this.endOffsetPosition = endOffsetPosition;
    }

    /** Returns the next changelog offset to restore. */
    public long currentOffsetPosition() {
        return currentOffsetPosition;
    }

    /** Returns the end of the changelog. */
    public long endOffsetPosition() {
        return endOffsetPosition;
    }

    /** Returns how many offsets the store is behind; not negative. */
    public long offsetLag() {
        return Math.max(0, endOffsetPosition - currentOffsetPosition);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other
                || (other instanceof LagInfo that
                        && currentOffsetPosition == that.currentOffsetPosition
                        && endOffsetPosition == that.endOffsetPosition);
    }

    @Override
    public int hashCode() {
        return Objects.hash(currentOffsetPosition, endOffsetPosition);
    }

    @Override
    public String toString() {
        return "LagInfo(currentOffsetPosition=" + currentOffsetPosition + ", endOffsetPosition=" + endOffsetPosition
                + ", offsetLag=" + offsetLag() + ")";
    }
}
