package io.streamwright.transaction.committer;

import com.google.common.primitives.Longs;
import io.streamwright.bytes.HeapShare;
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

    /** Returns what this process has the memory for. */
    public static CommitCapacity ofProcess(int workers) {
        return of(workers, Runtime.getRuntime().maxMemory(), MemoryBudget.directBytesOfProcess());
    }

    /** Producers get a quarter of the direct memory. */
    static CommitCapacity of(int workers, long heapBytes, long directBytes) {
        long producerBytes = Math.min(HeapShare.PRODUCER_BUFFERS.of(heapBytes), directBytes / 4);
        long committers =
                Longs.constrainToRange(producerBytes / MIN_PRODUCER_BYTES, SharedCommitters.MIN_COUNT, MAX_COMMITTERS);
        int lanes = (int) committers - CommitQueue.SIDE_LANES;
        return new CommitCapacity(workers, lanes, HeapShare.UNCOMMITTED_OUTPUT.of(heapBytes, lanes));
    }
}
