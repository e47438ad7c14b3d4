package io.streamwright.log.embedded.execution;

import io.streamwright.log.embedded.batch.RecordBatch;
import io.streamwright.log.embedded.partition.CleanerCheckpoint;
import io.streamwright.log.embedded.partition.PartitionState;
import io.streamwright.log.embedded.partition.PartitionUsage;
import io.streamwright.log.embedded.read.PartitionView;
import io.streamwright.log.embedded.read.PartitionVisibility;
import io.streamwright.log.embedded.storage.PartitionKey;

/**
 * A partition as the log's event loop holds it: its producer and transaction state, the view that readers use, and when
 * to store the next snapshot of that state.
 *
 * <p>Confined to that loop.
 */
final class HostedPartition {
    /**
     * The number of appended batches after which the partition's state is stored again. Bounds the batches that
     * recovery replays, apart from the last write.
     */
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

    /**
     * Counts an appended batch towards the partition's size and towards the thresholds for the next snapshot of its
     * state.
     */
    void count(RecordBatch batch) {
        usage = usage.plus(batch.sizeBytes(), batch.isControl() ? 0 : batch.maxTimestamp());
        batchesSinceSnapshot++;
        bytesSinceSnapshot += batch.sizeBytes();
    }

    /**
     * Makes the next storage write include a snapshot of the partition's state, for a change that recovery cannot
     * replay from record batches.
     */
    void forceSnapshot() {
        snapshotForced = true;
    }

    boolean isSnapshotDue() {
        return snapshotForced
                || batchesSinceSnapshot >= BATCHES_PER_SNAPSHOT
                || bytesSinceSnapshot >= BYTES_PER_SNAPSHOT;
    }

    /** Returns whether the partition has changed since the last snapshot of its state was stored. */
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
