package io.streamwright.bytes;

import java.util.OptionalLong;

/**
 * The default limit of each large use of the heap, which the JVM sizes for its container. docs/operate/operating.md lists the largest.
 *
 * <p>Classes and clients take a fixed part of the heap. If the shares fill the rest of the old generation, every collection is a full
 * one. So they shrink faster than the heap below 512 MiB: to two thirds at 256 MiB, and to half at 128 MiB.
 */
public enum HeapShare {
    CACHED_STATE(4),
    UNCOMMITTED_STATE(10, 64),
    /** The uncommitted state of all tasks, beyond which a step that no commit can interrupt continues on disk. */
    UNSPILLED_STATE(8, 512),
    /** What a task writes to its stores between two checks of its uncommitted state, and so may exceed its share by. */
    UNCHECKED_WRITES(1024, 1),
    /** The changes of one task that wait for the disk. They are copied while they are written. */
    UNWRITTEN_STATE(16, 16),
    /** The ranges of deleted keys that the scans of all stores skip. */
    KEY_GAPS(64),
    /** A fetch from one broker, and the unpacked records after which a poll ends. */
    POLL(64, 8),
    /** A fetch of input from one broker, if that is over 1 MiB. */
    FETCH_OF_INPUT(1024, 8),
    /** One partition's part of a fetch, which a consumer keeps while the partition is paused. */
    FETCH_OF_A_PARTITION(256, 1),
    /** The records that a consumer unpacks at once. Further ones are fetched again. */
    STEP_OF_A_POLL(16),
    INPUT_OF_A_THREAD(16, 32),
    /** The processed records that a task keeps for a while after a skip. */
    KEPT_INPUT_OF_A_TASK(64, 16),
    /** The rows that a task reads ahead for a fill or an edit. */
    ROW_BATCH(512, 4),
    /** The same from a supplied store, where each batch takes a scan of all rows. */
    SUPPLIED_ROW_BATCH(64),
    /** The keys that a task reads ahead to correct an output. */
    CORRECTED_KEYS_OF_A_TASK(512, 2),
    /** The hashes of keys that a check of a deployment or an edit follows through a store. */
    FOLLOWED_KEYS(16, 64),
    /** The results of a task's calls that are kept for a rewind, until they are committed. */
    CALL_RESULTS_OF_A_TASK(128, 8),
    /** The partial aggregates of one combining aggregation in one task. */
    COMBINED_RECORDS(512, 2),
    /** Its maximum is that of one lane of commits. */
    UNCOMMITTED_OUTPUT(16, 64),
    PRODUCER_BUFFERS(8, 256),
    SINK_BATCHES(16, 32),
    /** One table of the ids of replays. A larger one moves to temporary files. */
    REPLAY_IDS(64, 16),
    REPLAYS_OF_A_TASK(128, 4),
    /** The rows of dead letters for which their topics are searched together. */
    REPLAYED_ROWS(8, 128),
    /** The recent subscriptions of a foreign-key join. An inner join takes twice that. */
    SUBSCRIPTIONS_OF_A_JOIN(256, 16),
    EMBEDDED_LOG_TAIL(8, 64),
    EMBEDDED_LOG_CLEANER(16, 256);

    private static final long LARGE_HEAP_BYTES = 512L << 20;

    /** Leaves a margin for bursts. */
    private static final double USABLE_PART = 0.9;

    /** The shares fill over half of their heap, and the serial collector grows it to 2.5 times the live bytes. */
    private static final double PLANNED_PART = 0.7;

    /** What the JVM and the smallest cache of RocksDB need. */
    private static final long BYTES_BESIDE_HEAP = 224L << 20;

    /** The default heap of a container of 512 MiB. Smaller shares would save little beside the JVM's own memory. */
    private static final long MIN_PLANNED_BYTES = 128L << 20;

    private final int divisor;
    private final long maxBytes;

    HeapShare(int divisor) {
        this(divisor, Integer.MAX_VALUE);
    }

    HeapShare(int divisor, long maxMebibytes) {
        this.divisor = divisor;
        this.maxBytes = maxMebibytes << 20;
    }

    /** Returns the limit in this process. */
    public long bytes() {
        return of(plannedHeapBytes());
    }

    /** Returns the heap that the shares of this process divide. */
    public static long plannedHeapBytes() {
        return plannedHeapBytes(ProcessMemory.TOTAL_BYTES, Runtime.getRuntime().maxMemory());
    }

    /**
     * Returns the heap for which to size the shares. If the whole heap does not fit into the container, that is so little that the collector
     * has no reason to grow it beyond what fits.
     */
    public static long plannedHeapBytes(OptionalLong totalBytes, long maxHeapBytes) {
        long fittingBytes = (long) (USABLE_PART * totalBytes.orElse(Long.MAX_VALUE)) - BYTES_BESIDE_HEAP;
        return maxHeapBytes <= fittingBytes
                ? maxHeapBytes
                : Math.min(maxHeapBytes, Math.max(MIN_PLANNED_BYTES, (long) (PLANNED_PART * fittingBytes)));
    }

    public long of(long heapBytes) {
        return of(heapBytes, 1);
    }

    /** Returns the limit for several users together. They share the part of the heap, but each adds to the maximum. */
    public long of(long heapBytes, int users) {
        long sharedBytes = heapBytes >= LARGE_HEAP_BYTES
                ? heapBytes
                : heapBytes * (2 * heapBytes + LARGE_HEAP_BYTES) / (3 * LARGE_HEAP_BYTES);
        return Math.min(users * maxBytes, sharedBytes / divisor);
    }
}
