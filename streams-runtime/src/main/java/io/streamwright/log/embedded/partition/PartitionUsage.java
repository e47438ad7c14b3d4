package io.streamwright.log.embedded.partition;

import io.streamwright.log.embedded.protocol.FieldReader;
import io.streamwright.log.embedded.protocol.FieldWriter;

/**
 * A partition's size, newest timestamp and cleaner progress, which decide when retention and compaction run. Stored
 * with each partition snapshot.
 *
 * @param appendedBytes the size of all batches that were ever appended
 * @param maxTimestamp the largest timestamp of their records
 */
public record PartitionUsage(long appendedBytes, long maxTimestamp, CleanerCheckpoint checkpoint) {
    public static final PartitionUsage EMPTY = new PartitionUsage(0, 0, CleanerCheckpoint.NEW);

    private static final int VERSION = 1;
    private static final int KIND = 0;
    private static final long ESTIMATED_RECORD_BYTES = 100;

    /**
     * Estimates the size and cleaner progress of a partition that was stored without them.
     *
     * <p>Tombstones below the log start offset count as removed, so that a state store behind that offset is rebuilt:
     * an application reset used to empty changelogs instead of deleting them.
     */
    public static PartitionUsage estimate(PartitionSnapshot snapshot) {
        return new PartitionUsage(
                snapshot.endOffset() * ESTIMATED_RECORD_BYTES,
                0,
                new CleanerCheckpoint(
                        0,
                        0,
                        snapshot.endOffset() == 0,
                        0,
                        0,
                        new CleanerCheckpoint.Tombstones(snapshot.startOffset(), 0, 0)));
    }

    /** Returns the size of the stored batches before compression. */
    public long sizeBytes() {
        return Math.max(0, appendedBytes - checkpoint.removedBytes());
    }

    public PartitionUsage plus(int batchBytes, long batchTimestamp) {
        return new PartitionUsage(appendedBytes + batchBytes, Math.max(maxTimestamp, batchTimestamp), checkpoint);
    }

    public PartitionUsage with(CleanerCheckpoint next) {
        return new PartitionUsage(appendedBytes, maxTimestamp, next);
    }

    public byte[] encode() {
        return new FieldWriter(VERSION, KIND)
                .writeLong(appendedBytes)
                .writeLong(maxTimestamp)
                .writeLong(checkpoint.droppedOffset())
                .writeLong(checkpoint.removedBytes())
                .writeBoolean(checkpoint.isMeasured())
                .writeLong(checkpoint.cleanOffset())
                .writeLong(checkpoint.cleanBytes())
                .writeLong(checkpoint.tombstones().horizon())
                .writeLong(checkpoint.tombstones().nextHorizon())
                .writeLong(checkpoint.tombstones().sinceMs())
                .toBytes();
    }

    public static PartitionUsage decode(byte[] bytes) {
        FieldReader in = new FieldReader(bytes, "partition usage", VERSION);
        if (in.kind() != KIND) {
            throw in.unknownKind();
        }
        PartitionUsage usage = new PartitionUsage(
                in.readLong(),
                in.readLong(),
                new CleanerCheckpoint(
                        in.readLong(),
                        in.readLong(),
                        in.readBoolean(),
                        in.readLong(),
                        in.readLong(),
                        new CleanerCheckpoint.Tombstones(in.readLong(), in.readLong(), in.readLong())));
        in.finish();
        return usage;
    }
}
