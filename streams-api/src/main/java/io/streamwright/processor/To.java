package io.streamwright.processor;

import io.streamwright.settings.Dialect;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The destination and timestamp of a record forwarded through {@link ProcessorContext}. */
public class To {

    /** The name of the child node to forward to; null for all children. */
    protected @Nullable String childName;

    /** The forwarded record's timestamp, in milliseconds since the epoch; -1 to keep the current record's timestamp. */
    protected long timestamp;

    private To(@Nullable String childName, long timestamp) {
        this.childName = childName;
        this.timestamp = timestamp;
    }

    /** Creates a copy with the same child name and timestamp. */
    protected To(To to) {
        this(to.childName, to.timestamp);
    }

    /** Overwrites this object's child name and timestamp with those of {@code to}. */
    protected void update(To to) {
        childName = to.childName;
        timestamp = to.timestamp;
    }

    /** Forwards to one child; to all if the name is null. */
    public static To child(@Nullable String childName) {
        return new To(childName, -1);
    }

    /** Forwards to all children. */
    public static To all() {
        return child(null);
    }

    /** Returns a copy that gives the forwarded record this timestamp, in milliseconds since the epoch. */
    public To withTimestamp(long timestamp) {
        To changed = Dialect.CURRENT.destinationToChange(this, () -> new To(this));
        changed.timestamp = timestamp;
        return changed;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof To that && Objects.equals(childName, that.childName) && timestamp == that.timestamp;
    }

    @Override
    public int hashCode() {
        return Objects.hash(childName, timestamp);
    }

    @Override
    public String toString() {
        return "To(child=" + (childName == null ? "all" : childName) + ", timestamp=" + timestamp + ")";
    }
}
