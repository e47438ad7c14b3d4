package io.streamwright.processor.api;

import io.streamwright.errors.StreamsException;
import org.apache.kafka.common.header.Headers;
import org.jspecify.annotations.Nullable;

/**
 * What a {@link FixedKeyProcessor} gets and forwards: a record whose key stays as it is, so that the records keep their partition
 * (KIP-820).
 *
 * <p>Immutable but for its headers.
 *
 * @param <K> the key
 * @param <V> the value
 */
public final class FixedKeyRecord<K extends @Nullable Object, V extends @Nullable Object> {

    private final Record<K, V> record;

    private FixedKeyRecord(Record<K, V> record) {
        this.record = record;
    }

    /**
     * Fixes the key of a record. For the engine and for tests of processors: a processor forwards what it was given, changed by
     * the methods below; one that sets keys is a {@link Processor}.
     *
     * @param record shares its headers with the result
     */
    public static <K extends @Nullable Object, V extends @Nullable Object> FixedKeyRecord<K, V> of(
            Record<K, V> record) {
        return new FixedKeyRecord<>(record);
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

    /** Returns the headers, to look at or to change. */
    public Headers headers() {
        return record.headers();
    }

    /** Returns a record that differs in the value; the headers are copied. */
    public <NewV extends @Nullable Object> FixedKeyRecord<K, NewV> withValue(NewV value) {
        return new FixedKeyRecord<>(record.withValue(value));
    }

    /**
     * Returns a record that differs in the timestamp; the headers are copied.
     *
     * @param timestamp milliseconds since the epoch
     * @throws StreamsException if the timestamp is negative
     */
    public FixedKeyRecord<K, V> withTimestamp(long timestamp) {
        return new FixedKeyRecord<>(record.withTimestamp(timestamp));
    }

    /** Returns a record that differs in the headers, which are copied. */
    public FixedKeyRecord<K, V> withHeaders(Headers headers) {
        return new FixedKeyRecord<>(record.withHeaders(headers));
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
