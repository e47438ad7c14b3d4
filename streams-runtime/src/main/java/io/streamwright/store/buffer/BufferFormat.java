package io.streamwright.store.buffer;

import com.google.common.primitives.Longs;
import io.streamwright.log.LogRecord;
import io.streamwright.store.committed.KeyRange;
import io.streamwright.store.committed.StoreInvariantException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The store and changelog formats of a suppression buffer.
 *
 * <p>The store has three kinds of entries, of which only the updates are logged:
 *
 * <pre>
 * 0                        the {@link BufferSummary}
 * 1, record key            a {@link BufferedUpdate}
 * 2, time (8), record key  nothing: the time index, in eviction order
 * </pre>
 *
 * <p>Changelog records hold the updates with a format version header, compatible with Kafka Streams. The last record of
 * a transaction carries stream time in an extra header, which Kafka Streams ignores. That header is omitted if the
 * update's own timestamp gives stream time.
 */
public final class BufferFormat {
    /** Stream time before the first update. */
    public static final long NO_TIME_MS = -1;

    /** Name of the header that carries stream time. */
    public static final String STREAM_TIME = "streamwright.streamTime";

    private static final byte UPDATE = 1;
    private static final byte INDEXED = 2;
    private static final int INDEXED_KEY_AT = 1 + Long.BYTES;

    /** The key range of the time index. */
    public static final KeyRange INDEX = KeyRange.ofPrefix(Bytes.wrap(new byte[] {INDEXED}));

    private static final Header VERSION = new RecordHeader("v", new byte[] {3});
    private static final Header[] OF_AN_UPDATE = {VERSION};

    private BufferFormat() {}

    /** Returns the store key for a record key. */
    public static Bytes stored(byte[] key) {
        byte[] stored = new byte[key.length + 1];
        stored[0] = UPDATE;
        System.arraycopy(key, 0, stored, 1, key.length);
        return Bytes.wrap(stored);
    }

    /** Returns the record key for a store key, or null if it is not that of an update. */
    public static byte @Nullable [] key(byte[] stored) {
        return stored[0] == UPDATE ? Arrays.copyOfRange(stored, 1, stored.length) : null;
    }

    /** Returns the store key of an update's index entry. The sign bit is flipped, so that negative times sort first. */
    public static Bytes indexEntry(long timeMs, byte[] key) {
        return Bytes.wrap(ByteBuffer.allocate(INDEXED_KEY_AT + key.length)
                .put(INDEXED)
                .putLong(timeMs ^ Long.MIN_VALUE)
                .put(key)
                .array());
    }

    public static boolean isIndexEntry(Bytes stored) {
        return stored.get()[0] == INDEXED;
    }

    public static long indexedTime(Bytes entry) {
        return ByteBuffer.wrap(entry.get()).getLong(1) ^ Long.MIN_VALUE;
    }

    public static byte[] indexedKey(Bytes entry) {
        return Arrays.copyOfRange(entry.get(), INDEXED_KEY_AT, entry.get().length);
    }

    private static long time(byte @Nullable [] header) {
        return header == null ? NO_TIME_MS : ByteBuffer.wrap(header).getLong();
    }

    /**
     * Returns the headers of a suppression buffer's changelog record: the format version, except on a tombstone, and
     * the stream time if a restore needs it.
     *
     * @param update the serialized buffered update; null for a tombstone
     * @param isLast whether it is the last record of its transaction, the only one that may carry the stream time
     * @param streamTimeMs stream time at the end of the transaction
     */
    public static Header[] headers(byte @Nullable [] update, boolean isLast, long streamTimeMs) {
        boolean tellsTime = update != null && BufferedUpdate.timestampOf(update) >= streamTimeMs;
        Header[] format = update == null ? LogRecord.NO_HEADERS : OF_AN_UPDATE;
        if (!isLast || tellsTime) {
            return format;
        }
        Header[] all = Arrays.copyOf(format, format.length + 1);
        all[format.length] = new RecordHeader(STREAM_TIME, Longs.toByteArray(streamTimeMs));
        return all;
    }

    /** Returns the stream time that a changelog record implies, or {@link #NO_TIME_MS}. */
    public static long timeOf(LogRecord record) {
        byte[] update = record.value();
        long timeMs = update == null ? NO_TIME_MS : BufferedUpdate.timestampOf(update);
        Header told = new RecordHeaders(record.headers()).lastHeader(STREAM_TIME);
        return told == null ? timeMs : Math.max(timeMs, time(told.value()));
    }

    /**
     * Checks the format version of a changelog record.
     *
     * @throws StoreInvariantException if the version is unsupported
     */
    public static void check(String store, LogRecord record) {
        Header version = new RecordHeaders(record.headers()).lastHeader(VERSION.key());
        if (record.value() != null && (version == null || !Arrays.equals(version.value(), VERSION.value()))) {
            throw new StoreInvariantException("the changelog of store " + store + " has an update at offset "
                    + record.offset() + " in format "
                    + (version == null ? "0" : Arrays.toString(version.value()))
                    + ", only [3] is read: an old version of Kafka Streams wrote it. Let Kafka Streams run "
                    + "until it has emitted the buffered records, or reset the application");
        }
    }
}
