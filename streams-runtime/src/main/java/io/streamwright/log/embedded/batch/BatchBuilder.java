package io.streamwright.log.embedded.batch;

import io.streamwright.bytes.Varints;
import io.streamwright.log.LogRecord;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * Encodes records into batches, reusing one growing buffer after each {@link #seal}.
 *
 * <p>Confined to its writer.
 */
public final class BatchBuilder {
    /** The maximum size of a record without its key, value and headers. */
    private static final int MAX_RECORD_OVERHEAD = Varints.MAX_LONG_BYTES + 3 * Varints.MAX_INT_BYTES;

    private static final int INITIAL_BYTES = 1024;

    private byte[] buffer = new byte[INITIAL_BYTES];
    private int position = BatchFormat.HEADER_BYTES;
    private int count;
    private long baseTimestamp;
    private long maxTimestamp;

    /** Returns an upper bound for the bytes of a batch with only this record, including the batch header. */
    public static long sizeOfSingle(byte @Nullable [] key, byte @Nullable [] value, Header[] headers) {
        return (long) BatchFormat.HEADER_BYTES + Varints.MAX_LONG_BYTES + sizeOf(key) + sizeOf(value) + sizeOf(headers);
    }

    private static long sizeOf(byte @Nullable [] bytes) {
        return bytes == null ? 1 : (long) Varints.sizeOf(bytes.length + 1L) + bytes.length;
    }

    private static long sizeOf(Header[] headers) {
        long size = Varints.sizeOf(headers.length);
        for (Header header : headers) {
            size += Varints.MAX_INT_BYTES + utf8(header).length + sizeOf(header.value());
        }
        return size;
    }

    private static byte[] utf8(Header header) {
        return header.key().getBytes(StandardCharsets.UTF_8);
    }

    public boolean isEmpty() {
        return count == 0;
    }

    public int count() {
        return count;
    }

    /** Returns the size of a batch with the records added so far, including its header. */
    public int sizeBytes() {
        return position;
    }

    /** Adds a record to the current batch. The caller must enforce any limit on the batch size. */
    public void add(long timestamp, byte @Nullable [] key, byte @Nullable [] value, Header[] headers) {
        if (count == 0) {
            baseTimestamp = timestamp;
            maxTimestamp = timestamp;
        } else if (timestamp > maxTimestamp) {
            maxTimestamp = timestamp;
        }
        int payload = (key == null ? 0 : key.length) + (value == null ? 0 : value.length);
        ensureRoom(MAX_RECORD_OVERHEAD + payload);
        position = Varints.put(buffer, position, Varints.zigzag(timestamp - baseTimestamp));
        putByteString(key);
        putByteString(value);
        position = Varints.put(buffer, position, headers.length);
        for (Header header : headers) {
            putHeader(header);
        }
        count++;
    }

    private void putHeader(Header header) {
        byte[] key = utf8(header);
        byte[] value = header.value();
        ensureRoom(2 * Varints.MAX_INT_BYTES + key.length + (value == null ? 0 : value.length));
        position = Varints.put(buffer, position, key.length);
        System.arraycopy(key, 0, buffer, position, key.length);
        position += key.length;
        putByteString(value);
    }

    private void putByteString(byte @Nullable [] bytes) {
        if (bytes == null) {
            buffer[position++] = 0;
            return;
        }
        position = Varints.put(buffer, position, bytes.length + 1L);
        System.arraycopy(bytes, 0, buffer, position, bytes.length);
        position += bytes.length;
    }

    private void ensureRoom(int bytes) {
        int needed = position + bytes;
        if (needed > buffer.length) {
            buffer = Arrays.copyOf(buffer, Math.max(needed, 2 * buffer.length));
        }
    }

    /**
     * Returns the finished batch, which has no offset yet, and empties the builder.
     *
     * @param baseSequence the sequence number of the first record
     */
    public RecordBatch seal(long producerId, long epoch, int baseSequence) {
        byte[] bytes = Arrays.copyOf(buffer, position);
        RecordBatch batch = finish(bytes, 0, producerId, epoch, baseSequence, count, baseTimestamp, maxTimestamp);
        clear();
        return batch;
    }

    /**
     * Adds a record that survived compaction, preserving its offset as a delta from {@code baseOffset}, the first
     * offset of the new batch.
     */
    void addCompacted(LogRecord record, long baseOffset) {
        ensureRoom(Varints.MAX_LONG_BYTES);
        position = Varints.put(buffer, position, Varints.zigzag(record.offset() - baseOffset));
        add(record.timestamp(), record.key(), record.value(), record.headers());
    }

    /**
     * Returns the records added by {@code addCompacted} as a batch that has no base offset yet, and empties the
     * builder.
     *
     * @param offsetSpan the number of offsets that the batch covers, including those of removed records
     */
    RecordBatch sealCompacted(long offsetSpan) {
        byte[] bytes = Arrays.copyOf(buffer, position);
        bytes[BatchFormat.MAGIC] = BatchFormat.COMPACTED_MAGIC;
        BatchFormat.putLong(bytes, BatchFormat.OFFSET_SPAN, offsetSpan);
        BatchFormat.putInt(bytes, BatchFormat.COUNT, count);
        BatchFormat.putLong(bytes, BatchFormat.BASE_TIMESTAMP, baseTimestamp);
        BatchFormat.putLong(bytes, BatchFormat.MAX_TIMESTAMP, maxTimestamp);
        BatchFormat.putInt(bytes, BatchFormat.CHECKSUM, BatchFormat.checksum(bytes));
        clear();
        return RecordBatch.sealed(bytes);
    }

    /** Forgets the records added since the last batch. */
    public void clear() {
        position = BatchFormat.HEADER_BYTES;
        count = 0;
    }

    /**
     * Creates a commit or abort marker.
     *
     * @param epoch the producer epoch of the transaction's data
     * @param timestamp when the outcome was decided
     */
    public static RecordBatch marker(
            long producerId, long epoch, boolean commit, int coordinatorEpoch, long timestamp) {
        int flags = BatchFormat.FLAG_CONTROL | (commit ? BatchFormat.FLAG_COMMIT : 0);
        byte[] bytes = new byte[BatchFormat.HEADER_BYTES];
        return finish(bytes, flags, producerId, epoch, coordinatorEpoch, 1, timestamp, timestamp);
    }

    private static RecordBatch finish(
            byte[] bytes,
            int flags,
            long producerId,
            long epoch,
            int baseSequence,
            int count,
            long baseTimestamp,
            long maxTimestamp) {
        bytes[BatchFormat.MAGIC] = BatchFormat.CURRENT_MAGIC;
        bytes[BatchFormat.FLAGS] = (byte) flags;
        BatchFormat.putLong(bytes, BatchFormat.PRODUCER_ID, producerId);
        BatchFormat.putLong(bytes, BatchFormat.EPOCH, epoch);
        BatchFormat.putInt(bytes, BatchFormat.BASE_SEQUENCE, baseSequence);
        BatchFormat.putInt(bytes, BatchFormat.COUNT, count);
        BatchFormat.putLong(bytes, BatchFormat.BASE_TIMESTAMP, baseTimestamp);
        BatchFormat.putLong(bytes, BatchFormat.MAX_TIMESTAMP, maxTimestamp);
        BatchFormat.putInt(bytes, BatchFormat.CHECKSUM, BatchFormat.checksum(bytes));
        return RecordBatch.sealed(bytes);
    }
}
