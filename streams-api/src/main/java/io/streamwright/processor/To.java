package io.streamwright.processor;

import java.util.Objects;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Immutable options for forwarding a record: the target child nodes and the timestamp. */
public final class To {
    private final @Nullable String childName;
    private final OptionalLong timestampMs;

    private To(@Nullable String childName, OptionalLong timestampMs) {
        this.childName = childName;
        this.timestampMs = timestampMs;
    }

    /** Forwards to the named child, with the current record's timestamp. */
    public static To child(String childName) {
        return new To(Objects.requireNonNull(childName, "name of a child"), OptionalLong.empty());
    }

    /** Forwards to all children, with the current record's timestamp. */
    public static To all() {
        return new To(null, OptionalLong.empty());
    }

    /** Returns a copy that forwards with the given timestamp, in milliseconds since the epoch. */
    public To withTimestamp(long timestamp) {
        return new To(childName, OptionalLong.of(timestamp));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof To that
                && Objects.equals(childName, that.childName)
                && timestampMs.equals(that.timestampMs);
    }

    @Override
    public int hashCode() {
        return Objects.hash(childName, timestampMs);
    }

    @Override
    public String toString() {
        return "To(child=" + (childName == null ? "all" : childName) + ", timestamp="
                + (timestampMs.isPresent() ? timestampMs.getAsLong() : "of the record at work") + ")";
    }
}
