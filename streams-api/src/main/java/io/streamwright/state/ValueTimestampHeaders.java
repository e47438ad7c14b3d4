package io.streamwright.state;

import java.util.Objects;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.jspecify.annotations.Nullable;

/**
 * A value with its record's timestamp and headers (KIP-1271).
 *
 * <p>Not thread-safe: the contents are not copied, and a serializer may add headers when the value is stored.
 */
public final class ValueTimestampHeaders<V extends @Nullable Object> {

    private final V value;
    private final long timestamp;
    private final Headers headers;

    private ValueTimestampHeaders(V value, long timestamp, @Nullable Headers headers) {
        this.value = value;
        this.timestamp = timestamp;
        this.headers = headers == null ? new RecordHeaders() : headers;
    }

    /**
     * Combines a value with its timestamp and headers.
     *
     * @param value the value
     * @param timestamp milliseconds since the epoch
     * @param headers kept as they are, not copied; null for none
     * @return null if the value is null, as a store then has no entry
     */
    public static <V> @Nullable ValueTimestampHeaders<V> make(
            @Nullable V value, long timestamp, @Nullable Headers headers) {
        return value == null ? null : new ValueTimestampHeaders<>(value, timestamp, headers);
    }

    /**
     * Combines a possibly null value with its timestamp and headers.
     *
     * @param value the value; null for a deletion
     * @param timestamp milliseconds since the epoch
     * @param headers kept as they are, not copied; null for none
     */
    public static <V extends @Nullable Object> ValueTimestampHeaders<V> makeAllowNullable(
            V value, long timestamp, @Nullable Headers headers) {
        return new ValueTimestampHeaders<>(value, timestamp, headers);
    }

    /** Returns the wrapped value, or null if the argument or its value is null. */
    public static <V extends @Nullable Object> @Nullable V getValueOrNull(
            @Nullable ValueTimestampHeaders<V> valueTimestampHeaders) {
        return valueTimestampHeaders == null ? null : valueTimestampHeaders.value;
    }

    /** Returns the value. */
    public V value() {
        return value;
    }

    /** Returns the timestamp, in milliseconds since the epoch. */
    public long timestamp() {
        return timestamp;
    }

    /** Returns the headers; empty if there are none. */
    public Headers headers() {
        return headers;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other
                || (other instanceof ValueTimestampHeaders<?> that
                        && timestamp == that.timestamp
                        && Objects.equals(value, that.value)
                        && headers.equals(that.headers));
    }

    @Override
    public int hashCode() {
        return Objects.hash(value, timestamp, headers);
    }

    @Override
    public String toString() {
        return "<" + value + "," + timestamp + "," + headers + ">";
    }
}
