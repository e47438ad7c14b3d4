package io.streamwright.state;

import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** One version of a key's value, with its validity interval (KIP-889, KIP-960). Immutable if the value is. */
public final class VersionedRecord<V> {
    private final V value;
    private final long timestamp;
    private final Optional<Long> validTo;

    /**
     * Creates a version whose validity has no known end, such as the latest version of a key.
     *
     * @param timestamp the start of validity, in ms since the epoch
     * @throws NullPointerException if the value is null; tombstones are never returned as versions
     */
    public VersionedRecord(V value, long timestamp) {
        this(value, timestamp, Optional.empty());
    }

    /**
     * Creates a version that has been superseded.
     *
     * @param timestamp the start of validity, in ms since the epoch
     * @param validTo the exclusive end of validity, in ms since the epoch
     * @throws NullPointerException if the value is null; tombstones are never returned as versions
     */
    public VersionedRecord(V value, long timestamp, long validTo) {
        this(value, timestamp, Optional.of(validTo));
    }

    private VersionedRecord(V value, long timestamp, Optional<Long> validTo) {
        this.value = Objects.requireNonNull(value, "value cannot be null.");
        this.timestamp = timestamp;
        this.validTo = validTo;
    }

    /** Returns the value. */
    public V value() {
        return value;
    }

    /** Returns the time from which this version is valid, in ms since the epoch. */
    public long timestamp() {
        return timestamp;
    }

    /**
     * Returns the exclusive end of this version's validity, in ms since the epoch. Empty for the latest version, and
     * for results of the store's {@code get} and {@code delete}, which do not look it up.
     */
    public Optional<Long> validTo() {
        return validTo;
    }

    @Override
    public String toString() {
        return "<" + value + "," + timestamp + "," + validTo + ">";
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other
                || (other instanceof VersionedRecord<?> that
                        && timestamp == that.timestamp
                        && value.equals(that.value)
                        && validTo.equals(that.validTo));
    }

    @Override
    public int hashCode() {
        return Objects.hash(value, timestamp, validTo);
    }
}
