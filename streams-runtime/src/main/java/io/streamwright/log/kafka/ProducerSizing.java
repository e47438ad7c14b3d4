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
    private static final int MAX_BATCH_BYTES = 256 << 10;
    static final int MIN_LINGER_MS = 5;
    private static final int MAX_LINGER_MS = 100;
    private static final int PARTITIONS_PER_LINGER_MS = 4;

    /** Returns this producer's equal share of the buffer memory for all producers, at most 32 MiB. */
    long shareBytes() {
        return Math.min(MAX_SHARE_BYTES, HeapShare.PRODUCER_BUFFERS.of(heapBytes) / producers);
    }

    /**
     * Returns a {@code linger.ms} in which a committer appends some hundred records for each partition. It adds no latency, because records are
     * invisible until the commit, which sends all batches.
     */
    int lingerMs() {
        return partitions.isEmpty()
                ? MAX_LINGER_MS
                : Math.clamp(partitions.getAsInt() / PARTITIONS_PER_LINGER_MS, MIN_LINGER_MS, MAX_LINGER_MS);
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
