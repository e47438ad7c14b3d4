package io.streamwright.transaction.committer;

import com.google.common.primitives.Longs;
import io.streamwright.bytes.HeapShare;
import io.streamwright.log.client.CompressorSize;
import io.streamwright.loop.MemoryBudget;

/**
 * How far the shared committers of an instance may follow its workers.
 *
 * @param workers the number that the instance starts with
 * @param maxLanes the largest number of main lanes
 * @param maxBufferBytes the heap for uncommitted records, however many lanes there are
 */
public record CommitCapacity(int workers, int maxLanes, long maxBufferBytes) {
    /** Leaves as many of the transactional ids spare. */
    private static final int MAX_COMMITTERS = CommitterSettings.SHARED_IDS / 2;

    /** Room for two of the largest batches that brokers accept by default. */
    private static final long MIN_PRODUCER_BYTES = 2L << 20;

    private static final int HEAP_BYTES_PER_COMPRESSOR_BYTE = 8;

    /**
     * Returns what this process has the memory for.
     *
     * @param compressors those of one lane
     */
    public static CommitCapacity ofProcess(int workers, CompressorSize compressors) {
        return of(workers, MemoryBudget.PROCESS, compressors);
    }

    static CommitCapacity of(int workers, MemoryBudget memory, CompressorSize compressors) {
        long heapBytes = HeapShare.plannedHeapBytes(memory.totalBytes(), memory.heapBytes());
        long producerBytes = HeapShare.PRODUCER_BUFFERS.of(heapBytes);
        long committers = Math.min(producerBytes / MIN_PRODUCER_BYTES, MAX_COMMITTERS);
        int lanes = (int) Math.max(
                1,
                Longs.min(
                        committers - CommitQueue.SIDE_LANES,
                        heapBytes / HEAP_BYTES_PER_COMPRESSOR_BYTE / Math.max(1, compressors.heapBytes()),
                        compressors.nativeBytes() == 0
                                ? Long.MAX_VALUE
                                : memory.unclaimedBytes() / compressors.nativeBytes()));
        return new CommitCapacity(workers, lanes, HeapShare.UNCOMMITTED_OUTPUT.of(heapBytes, lanes));
    }
}
