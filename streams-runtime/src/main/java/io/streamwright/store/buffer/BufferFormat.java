package io.streamwright.store.buffer;

import io.streamwright.log.LogRecord;
import io.streamwright.store.committed.KeyRange;
import io.streamwright.store.committed.StoreInvariantException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The store and changelog formats of a suppression buffer.
 *
 * <p>The store holds the updates by key, plus one entry for stream time. Changelog records hold the updates with a
 * format version header, compatible with Kafka Streams. The last record of a transaction carries stream time in an
 * extra header, which Kafka Streams ignores. That header is omitted if the update's own timestamp gives stream time.
 */
public final class BufferFormat {
    /**
     * The reserved key under which a suppression buffer stores its stream time. It sorts before the keys of all
     * buffered updates.
     */
    public static final Bytes CLOCK = Bytes.wrap(new byte[] {0});

    /** Stream time before the first update. */
    public static final long NO_TIME_MS = -1;

    /** Name of the header that carries stream time. */
    public static final String STREAM_TIME = "streamwright.streamTime";

    private static final byte UPDATE = 1;
    /** The key range of the updates. */
    public static final KeyRange UPDATES = KeyRange.ofPrefix(Bytes.wrap(new byte[] {UPDATE}));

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

    /** Returns the record key for a store key, or null for {@link #CLOCK}. */
    public static byte @Nullable [] key(Bytes stored) {
        return stored.equals(CLOCK) ? null : Arrays.copyOfRange(stored.get(), 1, stored.get().length);
    }

    /** Serializes stream time. */
    public static byte[] time(long streamTimeMs) {
        return ByteBuffer.allocate(Long.BYTES).putLong(streamTimeMs).array();
    }

    /** Deserializes stream time; returns {@link #NO_TIME_MS} if {@code stored} is null. */
    public static long time(byte @Nullable [] stored) {
        return stored == null ? NO_TIME_MS : ByteBuffer.wrap(stored).getLong();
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
        all[format.length] = new RecordHeader(STREAM_TIME, time(streamTimeMs));
        return all;
    }

    /** Returns the stream time that a changelog record implies, or {@link #NO_TIME_MS}. */
    public static long timeOf(LogRecord record) {
        byte[] update = record.value();
        long timeMs = update == null ? NO_TIME_MS : BufferedUpdate.timestampOf(update);
        Header told = last(record, STREAM_TIME);
        return told == null ? timeMs : Math.max(timeMs, time(told.value()));
    }

    /**
     * Checks the format version of a changelog record.
     *
     * @throws StoreInvariantException if the version is unsupported
     */
    public static void check(String store, LogRecord record) {
        Header version = last(record, VERSION.key());
        if (record.value() != null && (version == null || !Arrays.equals(version.value(), VERSION.value()))) {
            throw new StoreInvariantException("the changelog of store " + store + " has an update at offset "
                    + record.offset() + " in format "
                    + (version == null ? "0" : Arrays.toString(version.value()))
                    + ", only [3] is read: an old version of Kafka Streams wrote it. Let Kafka Streams run "
                    + "until it has emitted the buffered records, or reset the application");
        }
    }

    private static @Nullable Header last(LogRecord record, String name) {
        Header found = null;
        for (Header header : record.headers()) {
            if (header.key().equals(name)) {
                found = header;
            }
        }
        return found;
    }
}
