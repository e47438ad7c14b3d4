package io.streamwright.store.records;

import java.nio.ByteBuffer;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The stream time and sequence counter of a join buffer.
 *
 * <p>Stored as an unlogged entry of the buffer, so it is committed, rolled back and recovered together with the
 * records. A restore recomputes it from the changelog keys, including those of tombstones.
 *
 * @param streamTimeMs -1 before the first record
 * @param sequence the sequence number of the last record
 */
record RecordClock(long streamTimeMs, int sequence) {

    /**
     * The reserved key under which a join buffer stores its stream time and sequence counter. It sorts after the keys
     * of all buffered records.
     */
    static final Bytes KEY = Bytes.wrap(new byte[] {(byte) 0xFF});

    /** The stream time and sequence counter of a join buffer that has not received a record yet. */
    static final RecordClock FRESH = new RecordClock(-1, 0);

    /** Deserializes a join buffer's stream time and sequence counter; {@link #FRESH} if {@code stored} is null. */
    static RecordClock of(byte @Nullable [] stored) {
        if (stored == null) {
            return FRESH;
        }
        ByteBuffer bytes = ByteBuffer.wrap(stored);
        return new RecordClock(bytes.getLong(), bytes.getInt());
    }

    /** Serializes the stream time and sequence counter. */
    byte[] toBytes() {
        return ByteBuffer.allocate(Long.BYTES + Integer.BYTES)
                .putLong(streamTimeMs)
                .putInt(sequence)
                .array();
    }

    RecordClock at(long timeMs) {
        return new RecordClock(Math.max(streamTimeMs, timeMs), sequence);
    }

    RecordClock withSequence(int newSequence) {
        return new RecordClock(streamTimeMs, newSequence);
    }

    int nextSequence() {
        return (sequence + 1) & Integer.MAX_VALUE;
    }
}
