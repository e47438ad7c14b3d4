package io.streamwright.store.buffer;

import io.streamwright.bytes.FieldBytes;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * A suppressed update in the changelog format of Kafka Streams (version 3). The arrays are not copied and must not be
 * modified.
 *
 * <pre>
 * cause:       timestamp (8), offset (8), topic (length 4), partition (4), number of headers (4),
 *              for each header: name (length 4), value (length 4; -1: null)
 * prior value: length (4; -1: null), bytes
 * old value:   length (4; -1: null; -2: the prior value), bytes
 * new value:   length (4; -1: null), bytes
 * time:        8 bytes
 * </pre>
 *
 * @param timeMs the time by which updates are ordered
 * @param prior the value before the key's first buffered update; null if there was none
 * @param old the value before this update; null if there was none
 * @param now the new value; null for a deletion
 */
public record BufferedUpdate(
        long timeMs, Cause cause, byte @Nullable [] prior, byte @Nullable [] old, byte @Nullable [] now) {

    private static final int SAME_AS_PRIOR = -2;

    /** The byte offset, in a serialized update, of the timestamp of the record that caused it. */
    private static final int TIMESTAMP_AT = 0;

    /**
     * The context of the record that caused an update. Without an input record, the topic is empty and partition and
     * offset are -1. The headers are not copied and must not be modified.
     *
     * @param timestamp ms since the epoch
     */
    public record Cause(long timestamp, String topic, int partition, long offset, Header[] headers) {

        private static Cause read(ByteBuffer bytes) {
            long timestamp = bytes.getLong();
            long offset = bytes.getLong();
            String topic = FieldBytes.readText(bytes);
            int partition = bytes.getInt();
            return new Cause(timestamp, topic, partition, offset, FieldBytes.readHeaders(bytes));
        }

        private void write(ByteBuffer bytes) {
            bytes.putLong(timestamp).putLong(offset);
            FieldBytes.put(bytes, utf8(topic));
            bytes.putInt(partition).putInt(headers.length);
            for (Header header : headers) {
                FieldBytes.put(bytes, utf8(header.key()));
                FieldBytes.put(bytes, header.value());
            }
        }

        private int size() {
            int size = 2 * Long.BYTES + sizeOf(utf8(topic)) + 2 * Integer.BYTES;
            for (Header header : headers) {
                size += sizeOf(utf8(header.key())) + sizeOf(header.value());
            }
            return size;
        }

        private long countedBytes() {
            long bytes = 2L * Long.BYTES + topic.length() + Integer.BYTES;
            for (Header header : headers) {
                bytes += header.key().length() + lengthOf(header.value());
            }
            return bytes;
        }
    }

    /**
     * Deserializes an update.
     *
     * @throws SerializationException if the bytes are malformed
     */
    public static BufferedUpdate of(byte[] stored) {
        ByteBuffer bytes = ByteBuffer.wrap(stored);
        try {
            Cause cause = Cause.read(bytes);
            byte[] prior = FieldBytes.readBytes(bytes);
            int oldLength = bytes.getInt();
            byte[] old = oldLength == SAME_AS_PRIOR ? prior : FieldBytes.take(bytes, oldLength);
            byte[] now = FieldBytes.readBytes(bytes);
            return new BufferedUpdate(bytes.getLong(), cause, prior, old, now);
        } catch (BufferUnderflowException e) {
            throw new SerializationException("no update that waits: " + stored.length + " bytes", e);
        }
    }

    /** Returns the timestamp of the record that made an update. */
    public static long timestampOf(byte[] stored) {
        return ByteBuffer.wrap(stored).getLong(TIMESTAMP_AT);
    }

    /** Serializes this update for the store and its changelog. */
    public byte[] toBytes() {
        int oldSize = Integer.BYTES + (isOldPrior() ? 0 : lengthOf(old));
        ByteBuffer bytes = ByteBuffer.allocate(cause.size() + sizeOf(prior) + oldSize + sizeOf(now) + Long.BYTES);
        cause.write(bytes);
        FieldBytes.put(bytes, prior);
        if (isOldPrior()) {
            bytes.putInt(SAME_AS_PRIOR);
        } else {
            FieldBytes.put(bytes, old);
        }
        FieldBytes.put(bytes, now);
        return bytes.putLong(timeMs).array();
    }

    private boolean isOldPrior() {
        return old != null && Arrays.equals(prior, old);
    }

    /** Returns the size that counts toward the buffer's byte limit, computed as in Kafka Streams. */
    public long countedBytes(int keyLength) {
        return (long) Long.BYTES
                + keyLength
                + lengthOf(prior)
                + (isOldPrior() ? 0 : lengthOf(old))
                + lengthOf(now)
                + cause.countedBytes();
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static int lengthOf(byte @Nullable [] part) {
        return part == null ? 0 : part.length;
    }

    private static int sizeOf(byte @Nullable [] part) {
        return Integer.BYTES + lengthOf(part);
    }
}
