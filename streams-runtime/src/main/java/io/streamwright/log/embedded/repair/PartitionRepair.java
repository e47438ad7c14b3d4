package io.streamwright.log.embedded.repair;

import io.streamwright.log.LogRecord;
import io.streamwright.log.embedded.batch.CompactedBatches;
import io.streamwright.log.embedded.batch.RecordBatch;
import io.streamwright.log.embedded.partition.CleanerCheckpoint;
import io.streamwright.log.embedded.partition.PartitionSnapshot;
import io.streamwright.log.embedded.partition.PartitionSnapshotCodec;
import io.streamwright.log.embedded.partition.PartitionUsage;
import io.streamwright.log.embedded.protocol.TransactionKey;
import io.streamwright.log.embedded.storage.PartitionKey;
import io.streamwright.log.embedded.storage.Salvage;
import io.streamwright.log.embedded.storage.StateTable;
import io.streamwright.log.embedded.storage.StorageWrite;
import io.streamwright.log.embedded.topic.CleanupPolicy;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Copies the committed records of a damaged partition as compacted batches, which need no markers and may span lost
 * offsets. It reads twice: first for the outcomes of the transactions, then for their records.
 */
final class PartitionRepair {
    private static final long BYTES_PER_WRITE = 1 << 20;
    private static final long MAX_PERIOD_MS = 3_600_000;

    private final Salvage salvage;
    private final PartitionKey key;
    private final PartitionSnapshot snapshot;
    private final Consumer<String> losses;
    private final CompactedBatches output;
    /** Transactions with records and without evidence of a commit. */
    private final Set<TransactionKey> uncommitted = new HashSet<>();

    /**
     * The transactions that have records in the partition but are known neither to have committed nor to have aborted.
     */
    private final Set<TransactionKey> undecided = new HashSet<>();

    private PartitionUsage usage = PartitionUsage.EMPTY;
    private long endOffset;
    private long firstLostOffset = -1;
    private long lastLostOffset;
    private long lostOffsets;
    private long unwrittenBytes;
    private long records;
    /**
     * Whether a compacted batch extends past the stored snapshot of the partition's state. If so, a newer snapshot is
     * lost, and with it the outcomes of transactions whose end markers compaction removed.
     */
    private boolean isCompactedPastSnapshot;

    PartitionRepair(
            Salvage salvage,
            PartitionKey key,
            PartitionSnapshot snapshot,
            CleanupPolicy policy,
            Consumer<String> losses) {
        this.salvage = salvage;
        this.key = key;
        this.snapshot = snapshot;
        this.losses = losses;
        this.output = new CompactedBatches(snapshot.startOffset(), Math.min(MAX_PERIOD_MS, policy.expiryPeriodMs()));
        this.endOffset = snapshot.startOffset();
    }

    /** Copies the partition and returns the number of its records. */
    long copy() {
        snapshot.open().forEach(open -> uncommitted.add(open.transaction()));
        undecided.addAll(uncommitted);
        snapshot.aborted().forEach(aborted -> uncommitted.add(aborted.transaction()));
        salvage.readBatches(key, this::noteOutcome);
        boolean intact = salvage.readBatches(key, this::copyBatch);
        skipTo(snapshot.endOffset());
        writeBatches();
        StorageWrite write = new StorageWrite();
        write.put(
                StateTable.PARTITIONS,
                key.snapshotKey(),
                PartitionSnapshotCodec.encode(
                        new PartitionSnapshot(snapshot.startOffset(), endOffset, 0, List.of(), List.of(), List.of())));
        write.put(
                StateTable.PARTITIONS,
                key.usageKey(),
                usage.with(CleanerCheckpoint.NEW.dropped(snapshot.startOffset(), 0, true))
                        .encode());
        salvage.write(write);
        if (lostOffsets > 0) {
            losses.accept(key.topicPartition() + " has lost " + lostOffsets + " offsets from " + firstLostOffset
                    + " to " + lastLostOffset + "; transactions with records or markers there may be incomplete");
        } else if (!intact) {
            losses.accept(key.topicPartition() + " has lost any records from offset " + endOffset + " on");
        }
        if (!undecided.isEmpty() && (lostOffsets > 0 || !intact || isCompactedPastSnapshot)) {
            losses.accept(key.topicPartition() + " has lost the records of " + undecided.size()
                    + " transactions whose outcome is unknown");
        }
        return records;
    }

    long endOffset() {
        return endOffset;
    }

    /**
     * Updates the sets of uncommitted and undecided transactions from a data batch or end marker. Skips offsets that
     * the stored partition snapshot covers, since it has their outcomes even if the markers are gone.
     */
    private void noteOutcome(RecordBatch batch) {
        isCompactedPastSnapshot |= batch.isCompacted() && batch.nextOffset() > snapshot.endOffset();
        if (batch.isCompacted() || batch.baseOffset() < snapshot.endOffset()) {
            return;
        }
        if (!batch.isControl()) {
            uncommitted.add(transactionOf(batch));
            undecided.add(transactionOf(batch));
            return;
        }
        undecided.remove(transactionOf(batch));
        if (batch.isCommit()) {
            uncommitted.remove(transactionOf(batch));
        }
    }

    private static TransactionKey transactionOf(RecordBatch batch) {
        return new TransactionKey(batch.producerId(), batch.epoch());
    }

    private void copyBatch(RecordBatch batch) {
        if (batch.nextOffset() <= endOffset) {
            return;
        }
        skipTo(batch.baseOffset());
        boolean isCommitted =
                batch.isCompacted() || (!batch.isControl() && !uncommitted.contains(transactionOf(batch)));
        List<LogRecord> committed = isCommitted ? batch.decode(endOffset) : List.of();
        output.add(batch, committed);
        records += committed.size();
        endOffset = batch.nextOffset();
        unwrittenBytes += batch.sizeBytes();
        if (unwrittenBytes >= BYTES_PER_WRITE) {
            writeBatches();
        }
    }

    private void skipTo(long offset) {
        if (offset > endOffset) {
            firstLostOffset = lostOffsets == 0 ? endOffset : firstLostOffset;
            lastLostOffset = offset - 1;
            lostOffsets += offset - endOffset;
            endOffset = offset;
        }
    }

    private void writeBatches() {
        StorageWrite write = new StorageWrite();
        for (RecordBatch batch : output.take(endOffset)) {
            write.append(key, batch);
            usage = usage.plus(batch.sizeBytes(), batch.maxTimestamp());
        }
        salvage.write(write);
        unwrittenBytes = 0;
    }
}
