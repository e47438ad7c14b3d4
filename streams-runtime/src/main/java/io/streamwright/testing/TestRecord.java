package io.streamwright.testing;

import java.time.Instant;
import java.util.Locale;
import java.util.Objects;
import java.util.StringJoiner;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.jspecify.annotations.Nullable;

/**
 * An input or output record of a topology under test. Immutable except for its headers.
 *
 * @param <K> the key type
 * @param <V> the value type
 */
public class TestRecord<K, V> {
    private final Headers headers;
    private final @Nullable K key;
    private final @Nullable V value;
    private final @Nullable Instant recordTime;

    /**
     * Creates a record. Key and value may be null.
     *
     * @param headers the headers to copy, or null for none
     * @param recordTime the timestamp, or null to let the input topic assign one
     */
    public TestRecord(@Nullable K key, @Nullable V value, @Nullable Headers headers, @Nullable Instant recordTime) {
        this.key = key;
        this.value = value;
        this.recordTime = recordTime;
        this.headers = new RecordHeaders((Iterable<Header>) headers);
    }

    /**
     * Creates a record.
     *
     * @param timestampMs milliseconds since the epoch, or null to let the input topic assign a timestamp
     * @throws IllegalArgumentException if the timestamp is negative
     */
    public TestRecord(@Nullable K key, @Nullable V value, @Nullable Headers headers, @Nullable Long timestampMs) {
        this(key, value, headers, timestampMs == null ? null : instant(timestampMs));
    }

    private static Instant instant(long timestampMs) {
        if (timestampMs < 0) {
            throw new IllegalArgumentException(String.format(
                    Locale.ROOT,
                    "Invalid timestamp: %d. Timestamp should always be non-negative or null.",
                    timestampMs));
        }
        return Instant.ofEpochMilli(timestampMs);
    }

    /** Creates a record without headers. */
    public TestRecord(@Nullable K key, @Nullable V value, @Nullable Instant recordTime) {
        this(key, value, new RecordHeaders(), recordTime);
    }

    /** Creates a record whose timestamp is assigned by the input topic. */
    public TestRecord(@Nullable K key, @Nullable V value, @Nullable Headers headers) {
        this(key, value, headers, (Instant) null);
    }

    /** Creates a record without headers, whose timestamp is assigned by the input topic. */
    public TestRecord(@Nullable K key, @Nullable V value) {
        this(key, value, new RecordHeaders(), (Instant) null);
    }

    /** Creates a record with no key, headers or timestamp. */
    public TestRecord(@Nullable V value) {
        this(null, value);
    }

    /** Copies the key, value, headers and timestamp of a consumer record. */
    public TestRecord(ConsumerRecord<K, V> record) {
        this(record.key(), record.value(), record.headers(), Instant.ofEpochMilli(record.timestamp()));
    }

    /**
     * Copies the key, value, headers and timestamp of a producer record.
     *
     * @throws NullPointerException if it has no timestamp
     */
    public TestRecord(ProducerRecord<K, V> record) {
        this(record.key(), record.value(), record.headers(), Instant.ofEpochMilli(record.timestamp()));
    }

    public Headers headers() {
        return headers;
    }

    public @Nullable K key() {
        return key;
    }

    public @Nullable V value() {
        return value;
    }

    /** Returns the timestamp in milliseconds since the epoch, or null if none is set. */
    public @Nullable Long timestamp() {
        return recordTime == null ? null : recordTime.toEpochMilli();
    }

    /** Returns the headers. */
    public Headers getHeaders() {
        return headers;
    }

    /** Returns the key, which may be null. */
    public @Nullable K getKey() {
        return key;
    }

    /** Returns the value, which may be null. */
    public @Nullable V getValue() {
        return value;
    }

    /** Returns the timestamp, or null if none is set. */
    public @Nullable Instant getRecordTime() {
        return recordTime;
    }

    /**
     * Returns whether {@code other} has the same key, value, headers and timestamp. This is the same as {@link
     * #equals}, because a test record has no partition.
     */
    public boolean equalsIgnorePartition(@Nullable TestRecord<? extends K, ? super V> other) {
        return equals(other);
    }

    @Override
    public String toString() {
        return new StringJoiner(", ", TestRecord.class.getSimpleName() + "[", "]")
                .add("key=" + key)
                .add("value=" + value)
                .add("headers=" + headers)
                .add("recordTime=" + recordTime)
                .toString();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other
                || (other instanceof TestRecord<?, ?> that
                        && headers.equals(that.headers)
                        && Objects.equals(key, that.key)
                        && Objects.equals(value, that.value)
                        && Objects.equals(recordTime, that.recordTime));
    }

    @Override
    public int hashCode() {
        return Objects.hash(headers, key, value, recordTime);
    }
}
