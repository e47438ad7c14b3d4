package io.streamwright.log.embedded.partition;

import io.streamwright.log.embedded.protocol.EndMarker;
import io.streamwright.log.embedded.protocol.ProducerIdentity;
import java.util.List;

/**
 * A change to a partition's state: an appended batch or end marker, a new log start offset, or the expiry of producers.
 *
 * <p>Recovery loads a snapshot of the state and replays the headers of later batches. Start offsets and expiries are
 * not stored as batches, so each requires a new snapshot in the same write.
 */
public sealed interface PartitionRecord {

    /**
     * Returns whether this change is stored as a data batch or end marker. Any other change must be stored in a
     * snapshot of the partition's state.
     */
    default boolean isBatch() {
        return this instanceof DataBatch || this instanceof ControlMarker;
    }

    /**
     * The header of a data batch.
     *
     * @param producer identifies both the producer and the transaction
     * @param baseSequence the first record's sequence number, from 0 in each transaction and partition
     * @param appendedAtMs the log append time
     */
    record DataBatch(long baseOffset, int recordCount, ProducerIdentity producer, int baseSequence, long appendedAtMs)
            implements PartitionRecord {
        public DataBatch {
            if (baseOffset < 0 || recordCount < 1 || baseSequence < 0) {
                throw new IllegalArgumentException("impossible batch of " + producer + ": baseOffset=" + baseOffset
                        + " recordCount=" + recordCount + " baseSequence=" + baseSequence);
            }
        }

        /** Returns the offset after the last record. */
        public long nextOffset() {
            return baseOffset + recordCount;
        }
    }

    /**
     * The header of a marker batch, which occupies one offset.
     *
     * @param appendedAtMs the log append time
     */
    record ControlMarker(long offset, EndMarker marker, long appendedAtMs) implements PartitionRecord {
        public ControlMarker {
            if (offset < 0) {
                throw new IllegalArgumentException("negative offset " + offset + " of " + marker);
            }
        }
    }

    /** The log start offset advanced, deleting earlier records. */
    record StartOffsetRaised(long startOffset) implements PartitionRecord {}

    /**
     * The result of a producer expiry check.
     *
     * @param producerIds the expired producers
     * @param fromTheFuture producers whose last write time was in the future and is reset to {@code nowMs}
     */
    record ProducersExpired(List<Long> producerIds, List<Long> fromTheFuture, long nowMs) implements PartitionRecord {
        public ProducersExpired {
            producerIds = List.copyOf(producerIds);
            fromTheFuture = List.copyOf(fromTheFuture);
        }
    }
}
