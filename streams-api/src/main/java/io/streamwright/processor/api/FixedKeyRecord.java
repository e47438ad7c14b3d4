package io.streamwright.processor.api;

import io.streamwright.errors.StreamsException;
import org.apache.kafka.common.header.Headers;
import org.jspecify.annotations.Nullable;

/**
 * The input and output of a {@link FixedKeyProcessor}: a record whose key cannot be changed, which preserves the
 * partitioning (KIP-820).
 *
 * <p>Immutable except for its headers.
 */
public final class FixedKeyRecord<K extends @Nullable Object, V extends @Nullable Object> {

    private Record<K, V> record;

    /** Whether {@link #record} must be copied before its headers are handed out. */
    private boolean needsCopy;

    private FixedKeyRecord(Record<K, V> record, boolean needsCopy) {
        this.record = record;
        this.needsCopy = needsCopy;
    }

    /**
     * Wraps a record, sharing its headers. Intended for tests. A fixed-key processor should derive
     * its output from its input with the {@code with...} methods; to change keys, use a {@link Processor}.
     */
    public static <K extends @Nullable Object, V extends @Nullable Object> FixedKeyRecord<K, V> of(
            Record<K, V> record) {
        return new FixedKeyRecord<>(record, false);
    }

    /** Wraps a record, whose headers are copied when they are first asked for. */
    static <K extends @Nullable Object, V extends @Nullable Object> FixedKeyRecord<K, V> copyOf(Record<K, V> record) {
        return new FixedKeyRecord<>(record, true);
    }

    /** Returns the key. */
    public K key() {
        return record.key();
    }

    /** Returns the value. */
    public V value() {
        return record.value();
    }

    /** Returns the timestamp, in milliseconds since the epoch; not negative. */
    public long timestamp() {
        return record.timestamp();
    }

    /** Returns the headers, which are mutable. */
    public Headers headers() {
        if (needsCopy) {
            record = toRecord();
            needsCopy = false;
        }
        return record.headers();
    }

    /** Returns a copy with the given value. The headers are copied. */
    public <NewV extends @Nullable Object> FixedKeyRecord<K, NewV> withValue(NewV value) {
        return new FixedKeyRecord<>(record.withValue(value), false);
    }

    /**
     * Returns a copy with the given timestamp. The headers are copied.
     *
     * @param timestamp milliseconds since the epoch
     * @throws StreamsException if the timestamp is negative
     */
    public FixedKeyRecord<K, V> withTimestamp(long timestamp) {
        return new FixedKeyRecord<>(record.withTimestamp(timestamp), false);
    }

    /** Returns a copy of this record with a copy of the given headers. */
    public FixedKeyRecord<K, V> withHeaders(Headers headers) {
        return new FixedKeyRecord<>(record.withHeaders(headers), false);
    }

    /** Returns a {@link Record} with the same content; the headers are copied. */
    public Record<K, V> toRecord() {
        return record.withValue(record.value());
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof FixedKeyRecord<?, ?> that && record.equals(that.record);
    }

    @Override
    public int hashCode() {
        return record.hashCode();
    }

    @Override
    public String toString() {
        return "FixedKeyRecord{key=" + key() + ", value=" + value() + ", timestamp=" + timestamp() + ", headers="
                + headers() + "}";
    }
}
