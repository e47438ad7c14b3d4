package io.streamwright.query;

import org.jspecify.annotations.Nullable;

/** The minimum position that a store must have reached to serve a query. Immutable. */
public class PositionBound {

    private final Position position;

    private PositionBound(Position position) {
        this.position = position;
    }

    /** Returns a bound that every position satisfies. */
    public static PositionBound unbounded() {
        return new PositionBound(Position.emptyPosition());
    }

    /** Returns a bound at the given position. A store ignores the offsets of partitions other than its own. */
    public static PositionBound at(Position position) {
        return new PositionBound(position.copy());
    }

    /** Returns whether every position satisfies this bound. */
    public boolean isUnbounded() {
        return position.isEmpty();
    }

    /** Returns a copy of the position. */
    public Position position() {
        return position.copy();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other || (other instanceof PositionBound that && position.equals(that.position));
    }

    /** Throws {@link UnsupportedOperationException}, because positions are mutable and cannot be hash keys. */
    @Override
    public int hashCode() {
        throw new UnsupportedOperationException("a PositionBound is mutable and cannot be a hash key");
    }

    @Override
    public String toString() {
        return "PositionBound(" + position + ")";
    }
}
