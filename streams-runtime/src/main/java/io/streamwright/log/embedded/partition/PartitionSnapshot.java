package io.streamwright.log.embedded.partition;

import java.util.List;

/**
 * A partition's producer and transaction state as of {@code endOffset}, stored so that recovery replays only later
 * batches.
 *
 * @param coordinatorEpoch the highest coordinator epoch seen in an end marker
 * @param producers producer states, sorted by producer id
 * @param open open transactions, sorted by first offset
 * @param aborted aborted transactions, in the order of their abort markers
 */
public record PartitionSnapshot(
        long startOffset,
        long endOffset,
        int coordinatorEpoch,
        List<ProducerState> producers,
        List<OpenTransaction> open,
        List<AbortedTransaction> aborted) {

    /** The snapshot of a new partition. */
    public static final PartitionSnapshot EMPTY = new PartitionSnapshot(0, 0, 0, List.of(), List.of(), List.of());

    public PartitionSnapshot {
        if (startOffset < 0 || endOffset < startOffset) {
            throw new IllegalArgumentException(
                    "impossible bounds: startOffset=" + startOffset + " endOffset=" + endOffset);
        }
        producers = List.copyOf(producers);
        open = List.copyOf(open);
        aborted = List.copyOf(aborted);
    }
}
