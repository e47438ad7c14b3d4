package io.streamwright.log.embedded.execution;

import io.streamwright.log.embedded.batch.RecordBatch;
import io.streamwright.log.embedded.partition.CleanerCheckpoint;
import io.streamwright.log.embedded.partition.PartitionState;
import io.streamwright.log.embedded.partition.PartitionUsage;
import io.streamwright.log.embedded.read.PartitionView;
import io.streamwright.log.embedded.read.PartitionVisibility;
import io.streamwright.log.embedded.storage.PartitionKey;

/**
 * A partition's protocol state, published view and snapshot schedule.
 *
 * <p>Confined to the log's loop.
 */
final class HostedPartition {
    /** Bounds the batches that recovery replays per partition, apart from the last write. */
    private static final int BATCHES_PER_SNAPSHOT = 1000;

    private static final long BYTES_PER_SNAPSHOT = 16L << 20;

    private final PartitionState state;
    private final PartitionView view;
    private int batchesSinceSnapshot;
    private long bytesSinceSnapshot;
    private boolean snapshotForced;
    private PartitionUsage usage;

    HostedPartition(PartitionState state, PartitionView view, PartitionUsage usage) {
        this.state = state;
        this.view = view;
        this.usage = usage;
    }

    PartitionState state() {
        return state;
    }

    PartitionView view() {
        return view;
    }

    PartitionKey key() {
        return view.key();
    }

    /** Counts a batch that recovery would have to read. */
    void count(RecordBatch batch) {
        usage = usage.plus(batch.sizeBytes(), batch.isControl() ? 0 : batch.maxTimestamp());
        batchesSinceSnapshot++;
        bytesSinceSnapshot += batch.sizeBytes();
    }

    /** Forces a snapshot in the next write, for a change that cannot be recovered from batches. */
    void forceSnapshot() {
        snapshotForced = true;
    }

    boolean isSnapshotDue() {
        return snapshotForced
                || batchesSinceSnapshot >= BATCHES_PER_SNAPSHOT
                || bytesSinceSnapshot >= BYTES_PER_SNAPSHOT;
    }

    /** Returns whether recovery would have to read anything but the snapshot. */
    boolean isAheadOfSnapshot() {
        return snapshotForced || batchesSinceSnapshot > 0;
    }

    void snapshotTaken() {
        batchesSinceSnapshot = 0;
        bytesSinceSnapshot = 0;
        snapshotForced = false;
    }

    PartitionUsage usage() {
        return usage;
    }

    void checkpoint(CleanerCheckpoint next) {
        usage = usage.with(next);
    }

    /** Makes the written batches visible to readers. */
    void publish() {
        view.publish(new PartitionVisibility(
                state.startOffset(), state.lastStableOffset(), state.endOffset(), state.aborted(), usage));
    }
}
