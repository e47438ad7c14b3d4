package io.streamwright.store.buffer;

import java.nio.ByteBuffer;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The stream time and size of a suppression buffer. It is an entry of the store, so opening a buffer needs no scan.
 *
 * @param streamTimeMs {@link BufferFormat#NO_TIME_MS} before the first update
 * @param bytes the size that counts toward the buffer's byte limit
 */
public record BufferSummary(long streamTimeMs, int records, long bytes) {
    /** The store key of the summary. */
    public static final Bytes KEY = Bytes.wrap(new byte[] {0});

    private static final BufferSummary EMPTY = new BufferSummary(BufferFormat.NO_TIME_MS, 0, 0);

    /** Deserializes a summary; null is that of a new buffer. */
    public static BufferSummary of(byte @Nullable [] stored) {
        if (stored == null) {
            return EMPTY;
        }
        ByteBuffer fields = ByteBuffer.wrap(stored);
        return new BufferSummary(fields.getLong(), fields.getInt(), fields.getLong());
    }

    public byte[] toBytes() {
        return ByteBuffer.allocate(2 * Long.BYTES + Integer.BYTES)
                .putLong(streamTimeMs)
                .putInt(records)
                .putLong(bytes)
                .array();
    }

    /** Advances stream time. An earlier time is ignored. */
    public BufferSummary at(long timeMs) {
        return timeMs > streamTimeMs ? new BufferSummary(timeMs, records, bytes) : this;
    }

    /** Returns the summary after a key's update has changed; null stands for no update. */
    public BufferSummary replacing(byte[] key, @Nullable BufferedUpdate before, @Nullable BufferedUpdate after) {
        return new BufferSummary(
                streamTimeMs,
                records + (after == null ? 0 : 1) - (before == null ? 0 : 1),
                bytes + countedBytes(key, after) - countedBytes(key, before));
    }

    private static long countedBytes(byte[] key, @Nullable BufferedUpdate update) {
        return update == null ? 0 : update.countedBytes(key.length);
    }
}
