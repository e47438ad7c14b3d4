package io.streamwright.store.committed;

import io.streamwright.state.spec.SessionStoreSpec;
import io.streamwright.state.spec.StoreSpec;
import java.util.Arrays;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * The format of a stored value: optional headers (KIP-1271), an optional big-endian timestamp, and the serialized value.
 *
 * <p>A changelog record carries the same three parts as its own headers, timestamp and value. Both formats are those of
 * Kafka Streams.
 */
public enum ValueLayout {
    PLAIN(false, false),
    TIMESTAMPED(false, true),
    HEADERS_AND_TIMESTAMP(true, true),
    /** Headers followed by the value, without a timestamp. Used by session stores, whose times are in the key. */
    HEADERS(true, false);

    private static final Header[] NO_HEADERS = {};

    private final boolean hasHeaders;
    private final int timestampBytes;

    ValueLayout(boolean hasHeaders, boolean hasTimestamp) {
        this.hasHeaders = hasHeaders;
        this.timestampBytes = hasTimestamp ? Long.BYTES : 0;
    }

    /** Returns the format in which a store encodes its values: with or without timestamps and headers. */
    public static ValueLayout of(StoreSpec<?> spec) {
        return switch (spec.format()) {
            case PLAIN -> PLAIN;
            case TIMESTAMPED -> TIMESTAMPED;
            case HEADERS -> spec instanceof SessionStoreSpec<?, ?> ? HEADERS : HEADERS_AND_TIMESTAMP;
        };
    }

    public boolean hasHeaders() {
        return hasHeaders;
    }

    public boolean hasTimestamp() {
        return timestampBytes > 0;
    }

    /** Returns whether this layout has all parts that {@code other} has. */
    public boolean covers(ValueLayout other) {
        return (hasHeaders || !other.hasHeaders) && timestampBytes >= other.timestampBytes;
    }

    /** Converts a value from another layout. A missing timestamp becomes -1, and missing headers are empty. */
    public byte[] convert(byte[] stored, ValueLayout from) {
        return encode(from.value(stored), from.timeOf(stored), from.headers(stored, NO_HEADERS));
    }

    /** Returns the stored form of a value in a new array, without the parts that this layout does not keep. */
    public byte[] encode(byte[] value, long timestamp, Header[] headers) {
        byte[] stored = new byte[timestampBytes + value.length];
        if (hasTimestamp()) {
            KeyBytes.setLong(stored, 0, timestamp);
        }
        System.arraycopy(value, 0, stored, stored.length - value.length, value.length);
        return hasHeaders ? HeaderBytes.before(headers, stored) : stored;
    }

    /**
     * Returns a copy of the serialized value in {@code stored}, without the headers and timestamp that may precede it.
     */
    public byte[] value(byte[] stored) {
        return Arrays.copyOfRange(stored, headersEnd(stored) + timestampBytes, stored.length);
    }

    /** Returns whether two stored values differ at most in their timestamps. */
    public boolean haveSameValue(byte[] one, byte[] other) {
        int end = headersEnd(one);
        return one.length == other.length
                && Arrays.equals(one, 0, end, other, 0, end)
                && Arrays.equals(one, end + timestampBytes, one.length, other, end + timestampBytes, other.length);
    }

    /** Returns the stored form of a value that serializes to eight big-endian bytes. The layout must keep no headers. */
    public byte[] encodeLong(long value, long timestamp) {
        byte[] stored = new byte[timestampBytes + Long.BYTES];
        if (hasTimestamp()) {
            KeyBytes.setLong(stored, 0, timestamp);
        }
        KeyBytes.setLong(stored, timestampBytes, value);
        return stored;
    }

    /** Returns whether the serialized value in {@code stored} has eight bytes. */
    public boolean hasLongValue(byte[] stored) {
        return stored.length - headersEnd(stored) - timestampBytes == Long.BYTES;
    }

    /** Returns a serialized value of eight bytes as a big-endian number. */
    public long longValue(byte[] stored) {
        return KeyBytes.longAt(stored, stored.length - Long.BYTES);
    }

    /** Returns the stored timestamp, or a fallback for a deletion (null) and for a layout without timestamps. */
    public long timestamp(byte @Nullable [] stored, long fallback) {
        return stored != null && hasTimestamp() ? KeyBytes.longAt(stored, headersEnd(stored)) : fallback;
    }

    /** Returns the stored timestamp; -1 for a layout without timestamps. */
    public long timeOf(byte[] stored) {
        return timestamp(stored, -1);
    }

    /** Returns the stored headers, or the given ones for a deletion (null); none for a layout without headers. */
    public Header[] headers(byte @Nullable [] stored, Header[] ofDeletion) {
        if (!hasHeaders) {
            return NO_HEADERS;
        }
        return stored == null ? ofDeletion : HeaderBytes.of(stored);
    }

    /** Returns a value in the {@link #TIMESTAMPED} layout. */
    public static byte[] withTimestamp(byte[] value, long timestamp) {
        return TIMESTAMPED.encode(value, timestamp, NO_HEADERS);
    }

    private int headersEnd(byte[] stored) {
        return hasHeaders ? HeaderBytes.end(stored) : 0;
    }
}
