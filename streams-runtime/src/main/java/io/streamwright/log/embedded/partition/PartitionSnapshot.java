package io.streamwright.log.embedded.partition;

import java.util.List;

/**
 * A partition's full state at an end offset, from which recovery replays batch headers.
 *
 * @param coordinatorEpoch the highest coordinator epoch seen
 * @param producers producer states, sorted by producer id
 * @param open open transactions, sorted by first offset
 * @param aborted aborted transactions in marker order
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
