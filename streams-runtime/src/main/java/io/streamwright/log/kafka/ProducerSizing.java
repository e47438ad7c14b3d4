package io.streamwright.log.kafka;

import io.streamwright.bytes.HeapShare;
import java.util.OptionalInt;

/**
 * Derives the buffer sizes of one producer from a budget for all producers of an application instance.
 *
 * @param heapBytes the maximum heap size
 * @param producers how many producers share the budget
 * @param partitions how many partitions this producer may write; empty if unknown
 * @param maxMessageBytes the lowest {@code max.message.bytes} of the topics looked up so far
 */
record ProducerSizing(long heapBytes, int producers, OptionalInt partitions, int maxMessageBytes) {

    private static final long MAX_SHARE_BYTES = 32L << 20;
    private static final int MIN_BATCH_BYTES = 1 << 10;
    private static final int CLIENT_DEFAULT_BATCH_BYTES = 16 << 10;
    static final int MAX_BATCH_BYTES = 256 << 10;

    /** Returns this producer's equal share of the buffer memory for all producers, at most 32 MiB. */
    long shareBytes() {
        return Math.min(MAX_SHARE_BYTES, HeapShare.PRODUCER_BUFFERS.of(heapBytes) / producers);
    }

    /**
     * Returns the {@code batch.size} for a buffer size. A producer allocates each batch in full, so every partition
     * needs room for an open batch and one in flight.
     */
    int batchBytes(long bufferBytes) {
        long fitting = bufferBytes / (2L * Math.max(2, partitions.orElse(0)));
        int largest = partitions.isPresent() ? MAX_BATCH_BYTES : CLIENT_DEFAULT_BATCH_BYTES;
        return (int) Math.min(Math.max(MIN_BATCH_BYTES, fitting), Math.min(largest, maxMessageBytes));
    }
}
