package io.streamwright.log.embedded.batch;

import io.streamwright.log.LogRecord;
import java.util.List;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.CorruptRecordException;

/**
 * A batch with its header decoded: records of one transaction, an end marker, or the result of compaction.
 *
 * <p>Immutable after {@link #placeAt}. The bytes are shared with storage and readers and must not be modified.
 */
public final class RecordBatch {
    /** The advice appended to error messages about damaged data. */
    public static final String REMEDY_FOR_DAMAGE =
            "restore a backup, or salvage the rest into a new directory with the command line's `repair` command";

    private final byte[] bytes;
    private final boolean control;
    private final boolean commit;
    private final long producerId;
    private final long epoch;
    private final int baseSequence;
    private final int count;
    private long baseOffset;

    private RecordBatch(byte[] bytes) {
        this.bytes = bytes;
        int flags = bytes[BatchFormat.FLAGS];
        this.control = (flags & BatchFormat.FLAG_CONTROL) != 0;
        this.commit = (flags & BatchFormat.FLAG_COMMIT) != 0;
        this.producerId = BatchFormat.getLong(bytes, BatchFormat.PRODUCER_ID);
        this.epoch = BatchFormat.getLong(bytes, BatchFormat.EPOCH);
        this.baseSequence = BatchFormat.getInt(bytes, BatchFormat.BASE_SEQUENCE);
        this.count = BatchFormat.getInt(bytes, BatchFormat.COUNT);
        this.baseOffset = BatchFormat.getLong(bytes, BatchFormat.BASE_OFFSET);
    }

    /** Wraps a batch that a {@link BatchBuilder} has just encoded, without validating or copying it. */
    static RecordBatch sealed(byte[] bytes) {
        return new RecordBatch(bytes);
    }

    /**
     * Parses and validates a stored batch.
     *
     * @param bytes retained, not copied
     * @param baseOffset the offset under which it is stored
     * @param log the log's location, for error messages
     * @throws CorruptRecordException if the batch is corrupt
     */
    public static RecordBatch parse(byte[] bytes, long baseOffset, String log, TopicPartition partition) {
        String damage = damageOf(bytes, baseOffset);
        if (!damage.isEmpty()) {
            throw new CorruptRecordException("batch of partition " + partition + " at offset " + baseOffset
                    + " of the log in " + log + " is corrupt: " + damage
                    + "; " + REMEDY_FOR_DAMAGE);
        }
        return new RecordBatch(bytes);
    }

    private static String damageOf(byte[] bytes, long baseOffset) {
        if (bytes.length < BatchFormat.HEADER_BYTES) {
            return bytes.length + " bytes are less than a header";
        }
        if (bytes[BatchFormat.MAGIC] != BatchFormat.CURRENT_MAGIC
                && bytes[BatchFormat.MAGIC] != BatchFormat.COMPACTED_MAGIC) {
            return "format " + bytes[BatchFormat.MAGIC] + " is unknown";
        }
        int stored = BatchFormat.getInt(bytes, BatchFormat.CHECKSUM);
        int computed = BatchFormat.checksum(bytes);
        if (stored != computed) {
            return "checksum " + Integer.toHexString(computed) + " is not " + Integer.toHexString(stored);
        }
        long place = BatchFormat.getLong(bytes, BatchFormat.BASE_OFFSET);
        return place == baseOffset ? "" : "it was written for offset " + place;
    }

    /** Sets the base offset and append time. The log calls this once, before publishing the batch. */
    public void placeAt(long offset, long appendedAtMs) {
        baseOffset = offset;
        BatchFormat.putLong(bytes, BatchFormat.BASE_OFFSET, offset);
        BatchFormat.putLong(bytes, BatchFormat.APPENDED_AT, appendedAtMs);
    }

    /** Returns the stored form, which must not be modified. */
    public byte[] bytes() {
        return bytes;
    }

    public int sizeBytes() {
        return bytes.length;
    }

    /** Returns the first offset that the batch covers. */
    public long baseOffset() {
        return baseOffset;
    }

    /** Returns the offset after the last one that the batch covers. */
    public long nextOffset() {
        return baseOffset + (isCompacted() ? BatchFormat.getLong(bytes, BatchFormat.OFFSET_SPAN) : count);
    }

    /**
     * Returns whether compaction wrote this batch, which then holds only committed records and has no producer id or
     * epoch.
     */
    public boolean isCompacted() {
        return bytes[BatchFormat.MAGIC] == BatchFormat.COMPACTED_MAGIC;
    }

    public int count() {
        return count;
    }

    public long producerId() {
        return producerId;
    }

    /**
     * Returns the producer epoch with which the records were written; for an end marker, that of the records it commits
     * or aborts.
     */
    public long epoch() {
        return epoch;
    }

    public int baseSequence() {
        return baseSequence;
    }

    /** Returns whether this is an end marker rather than user data. */
    public boolean isControl() {
        return control;
    }

    /** Returns whether this end marker is a commit marker rather than an abort marker; meaningless for a data batch. */
    public boolean isCommit() {
        return commit;
    }

    /** Returns the epoch of the coordinator that wrote the marker; meaningless for records. */
    public int coordinatorEpoch() {
        return baseSequence;
    }

    /** Returns the log append time. */
    public long appendedAtMs() {
        return BatchFormat.getLong(bytes, BatchFormat.APPENDED_AT);
    }

    /** Returns the timestamp of the first record. */
    public long baseTimestamp() {
        return BatchFormat.getLong(bytes, BatchFormat.BASE_TIMESTAMP);
    }

    /** Returns the largest timestamp. */
    public long maxTimestamp() {
        return BatchFormat.getLong(bytes, BatchFormat.MAX_TIMESTAMP);
    }

    /**
     * Decodes the records at or after an offset, in order.
     *
     * @throws CorruptRecordException if the records do not fill the batch exactly
     */
    public List<LogRecord> decode(long fromOffset) {
        return new RecordDecoder(bytes, baseOffset, count, baseTimestamp()).decode(fromOffset);
    }

    @Override
    public String toString() {
        return (control ? (commit ? "commit marker" : "abort marker") : count + " records") + " at offset " + baseOffset
                + " producerId=" + producerId + " epoch=" + epoch;
    }
}
