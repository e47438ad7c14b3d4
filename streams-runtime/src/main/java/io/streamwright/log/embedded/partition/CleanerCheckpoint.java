package io.streamwright.log.embedded.partition;

/**
 * The progress of retention and compaction in one partition.
 *
 * @param droppedOffset the log start offset for which batches were last deleted from storage
 * @param removedBytes the bytes appended so far, minus those stored now
 * @param isMeasured whether that number is exact; {@code deleteRecordsBefore} only estimates it
 * @param cleanOffset below it, each key has one record
 * @param cleanBytes the size of the batches below that offset
 */
public record CleanerCheckpoint(
        long droppedOffset,
        long removedBytes,
        boolean isMeasured,
        long cleanOffset,
        long cleanBytes,
        Tombstones tombstones) {
    public static final CleanerCheckpoint NEW = new CleanerCheckpoint(0, 0, true, 0, 0, new Tombstones(0, 0, 0));

    /**
     * Tracks which tombstones compaction has removed from a partition, and which it removes next.
     *
     * @param horizon the offset below which tombstones may have been removed
     * @param nextHorizon the offset after the tombstones that are removed next; 0 if there are none
     * @param sinceMs when their retention time started: at a compaction that kept them, by which time they were
     *     committed
     */
    public record Tombstones(long horizon, long nextHorizon, long sinceMs) {}

    /**
     * Returns a copy that records the deletion of the batches before {@code startOffset}.
     *
     * @param bytes the total size of those batches
     * @param isExact false if that size is an estimate
     */
    public CleanerCheckpoint dropped(long startOffset, long bytes, boolean isExact) {
        return new CleanerCheckpoint(
                startOffset,
                removedBytes + bytes,
                isMeasured && isExact,
                cleanOffset,
                startOffset >= cleanOffset ? 0 : Math.max(0, cleanBytes - bytes),
                tombstones);
    }

    public CleanerCheckpoint measured(long exactRemovedBytes, long exactCleanBytes) {
        return new CleanerCheckpoint(droppedOffset, exactRemovedBytes, true, cleanOffset, exactCleanBytes, tombstones);
    }

    /**
     * Returns a copy that records that a running compaction has freed {@code bytes}. They are deducted from the size of
     * the already compacted part, so that an interrupted compaction stays due.
     */
    public CleanerCheckpoint shrunkBy(long bytes) {
        return new CleanerCheckpoint(
                droppedOffset,
                removedBytes + bytes,
                isMeasured,
                cleanOffset,
                Math.max(0, cleanBytes - bytes),
                tombstones);
    }

    public CleanerCheckpoint compacted(long offset, long bytes) {
        return new CleanerCheckpoint(droppedOffset, removedBytes, isMeasured, offset, bytes, tombstones);
    }

    public CleanerCheckpoint with(Tombstones next) {
        return new CleanerCheckpoint(droppedOffset, removedBytes, isMeasured, cleanOffset, cleanBytes, next);
    }
}
