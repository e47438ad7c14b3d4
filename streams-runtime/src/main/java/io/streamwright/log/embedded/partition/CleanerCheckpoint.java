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
     * The schedule of tombstone removal.
     *
     * @param horizon tombstones below it may have been removed
     * @param nextHorizon the offset after the tombstones that are removed next; 0 if there are none
     * @param sinceMs when those had been compacted, and therefore committed
     */
    public record Tombstones(long horizon, long nextHorizon, long sinceMs) {}

    /** Returns the checkpoint after the batches before a log start offset were deleted. */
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
     * Returns the checkpoint after an unfinished compaction has removed some bytes. They are deducted from the
     * compacted bytes, so an interrupted compaction stays due.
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
