package io.streamwright.log.embedded.read;

import io.streamwright.log.embedded.batch.RecordBatch;
import io.streamwright.log.embedded.partition.AbortedIndex;
import io.streamwright.log.embedded.partition.PartitionUsage;
import io.streamwright.log.embedded.protocol.TransactionKey;

/**
 * A snapshot of a partition's readable range.
 *
 * @param stableOffset the last stable offset (KIP-98)
 * @param endOffset the offset of the next record or marker
 * @param aborted every aborted transaction with a batch between the start and stable offsets
 */
public record PartitionVisibility(
        long startOffset, long stableOffset, long endOffset, AbortedIndex aborted, PartitionUsage usage) {

    /** The range of a new partition. */
    public static final PartitionVisibility EMPTY =
            new PartitionVisibility(0, 0, 0, AbortedIndex.EMPTY, PartitionUsage.EMPTY);

    public PartitionVisibility {
        if (startOffset < 0 || stableOffset < startOffset || endOffset < stableOffset) {
            throw new IllegalArgumentException(
                    "bounds out of order: start=" + startOffset + " stable=" + stableOffset + " end=" + endOffset);
        }
    }

    /** Returns whether the offset is a valid reader position. */
    boolean holds(long offset) {
        return offset >= startOffset && offset <= endOffset;
    }

    /** Returns whether a batch below the stable offset has records for readers: it is neither a marker nor aborted. */
    public boolean shows(RecordBatch batch) {
        return !batch.isControl()
                && (aborted.isEmpty()
                        || batch.isCompacted()
                        || !aborted.contains(new TransactionKey(batch.producerId(), batch.epoch())));
    }
}
