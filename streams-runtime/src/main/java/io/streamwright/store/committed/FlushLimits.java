package io.streamwright.store.committed;

/**
 * When a task flushes committed state to disk. This bounds how much of the changelog a restart replays after a crash.
 *
 * <p>A flush is due once the task has committed a number of records or bytes. A busy task defers it for a while, so that
 * repeated changes of a key are written once.
 *
 * @param writeBufferBytes size of a store's write buffer in RocksDB
 * @param flushAfterBytes committed bytes after which a flush is due
 * @param flushAfterRecords committed records after which a flush is due
 * @param maxDeferralMs time since the previous flush until which a due flush may be deferred; twice as long while
 *     other tasks are flushing
 */
public record FlushLimits(long writeBufferBytes, long flushAfterBytes, long flushAfterRecords, long maxDeferralMs) {
    /**
     * The default limits, with which a restart after a crash replays ten to twenty seconds of changelog or 20,000 records per
     * task, whichever is more, but at most a million records.
     */
    public static final FlushLimits DEFAULT = new FlushLimits(16L << 20, 8L << 20, 20_000, 10_000);

    /**
     * The multiple of {@code flushAfterBytes} or {@code flushAfterRecords} at which a flush can no longer be deferred.
     */
    private static final int MAX_DEFERRED_FACTOR = 50;

    private static final int SMALLEST_FILES_PER_WRITE_BUFFER = 16;

    public FlushLimits {
        if (writeBufferBytes < 1 || flushAfterBytes < 1 || flushAfterRecords < 1) {
            throw new IllegalArgumentException("flush limits must be positive: writeBufferBytes=" + writeBufferBytes
                    + " flushAfterBytes=" + flushAfterBytes + " flushAfterRecords=" + flushAfterRecords);
        }
    }

    /** Returns the size of the fewest changes that are worth a file of their own. */
    public long smallestFileBytes() {
        return writeBufferBytes / SMALLEST_FILES_PER_WRITE_BUFFER;
    }

    /**
     * Returns whether a flush is required after {@code bytes} and {@code records} have been committed since the last
     * one.
     *
     * @param mayDefer whether a due flush may still be postponed, which raises the limits by a fixed factor
     */
    public boolean isReached(long bytes, long records, boolean mayDefer) {
        int factor = mayDefer ? MAX_DEFERRED_FACTOR : 1;
        return bytes / factor >= flushAfterBytes || records / factor >= flushAfterRecords;
    }
}
