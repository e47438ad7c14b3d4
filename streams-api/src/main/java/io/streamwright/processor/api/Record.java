package io.streamwright.processor.api;

import io.streamwright.errors.StreamsException;
import java.util.Objects;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.jspecify.annotations.Nullable;

/**
 * The input and output of a processor: a key, a value, a timestamp and headers.
 *
 * <p>Immutable except for its headers, which are not shared with other records.
 */
@SuppressWarnings("JavaLangClash") // named as in Kafka Streams; importing it shadows java.lang.Record
public class Record<K extends @Nullable Object, V extends @Nullable Object> implements ReadOnlyRecord<K, V> {

    private static final Header[] NO_HEADERS = {};

    private final K key;
    private final V value;
    private final long timestamp;

    /**
     * The record's headers, or null while it has none. Allocated lazily, because most records have no headers and each
     * operator creates a record.
     */
    private @Nullable Headers headers;

    /**
     * Creates a record.
     *
     * @param timestamp milliseconds since the epoch
     * @param headers the headers to copy, or null for none
     * @throws StreamsException if the timestamp is negative
     */
    public Record(K key, V value, long timestamp, @Nullable Headers headers) {
        if (timestamp < 0) {
            throw new StreamsException("record with timestamp " + timestamp + ": a timestamp must be 0 or later");
        }
        this.key = key;
        this.value = value;
        this.timestamp = timestamp;
        this.headers = headers == null || headers.toArray().length == 0 ? null : new RecordHeaders(headers);
    }

    /**
     * Creates a record without headers.
     *
     * @param timestamp milliseconds since the epoch
     * @throws StreamsException if the timestamp is negative
     */
    public Record(K key, V value, long timestamp) {
        this(key, value, timestamp, null);
    }

    @Override
    public K key() {
        return key;
    }

    @Override
    public V value() {
        return value;
    }

    @Override
    public long timestamp() {
        return timestamp;
    }

    /** Returns the headers, which are mutable. */
    @Override
    public Headers headers() {
        if (headers == null) {
            headers = new RecordHeaders();
        }
        return headers;
    }

    /** Returns the same as {@code headers().toArray()}, but allocates nothing for a record without headers. */
    public final Header[] headerArray() {
        // A subclass may override headers().
        return headers == null && getClass() == Record.class
                ? NO_HEADERS
                : headers().toArray();
    }

    /** Returns a copy with the given key. The headers are copied. */
    public <NewK extends @Nullable Object> Record<NewK, V> withKey(NewK key) {
        return new Record<>(key, value, timestamp, headers);
    }

    /** Returns a copy with the given value. The headers are copied. */
    public <NewV extends @Nullable Object> Record<K, NewV> withValue(NewV value) {
        return new Record<>(key, value, timestamp, headers);
    }

    /**
     * Returns a copy with the given timestamp. The headers are copied.
     *
     * @param timestamp milliseconds since the epoch
     * @throws StreamsException if the timestamp is negative
     */
    public Record<K, V> withTimestamp(long timestamp) {
        return new Record<>(key, value, timestamp, headers);
    }

    /** Returns a copy of this record with a copy of the given headers. */
    public Record<K, V> withHeaders(Headers headers) {
        return new Record<>(key, value, timestamp, headers);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other
                || (other instanceof Record<?, ?> that
                        && timestamp == that.timestamp
                        && Objects.equals(key, that.key)
                        && Objects.equals(value, that.value)
                        && headers().equals(that.headers()));
    }

    @Override
    public int hashCode() {
        return Objects.hash(key, value, timestamp, headers());
    }

    @Override
    public String toString() {
        return "Record{key=" + key + ", value=" + value + ", timestamp=" + timestamp + ", headers=" + headers() + "}";
    }
}
