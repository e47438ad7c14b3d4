package io.streamwright.log.embedded.execution;

import io.streamwright.log.embedded.batch.RecordBatch;
import io.streamwright.log.embedded.execution.FaultPoints.FaultPoint;
import io.streamwright.log.embedded.partition.CleanerCheckpoint;
import io.streamwright.log.embedded.partition.PartitionSnapshotCodec;
import io.streamwright.log.embedded.read.TailCache;
import io.streamwright.log.embedded.storage.LogStorage;
import io.streamwright.log.embedded.storage.StateTable;
import io.streamwright.log.embedded.storage.StorageWrite;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/**
 * Collects the changes of one event loop iteration into one storage write. Only after that write do readers see the
 * changes and clients get their responses.
 *
 * <p>Confined to the log's event loop.
 */
final class GroupCommit {
    private final LogStorage storage;
    private final TailCache tail;
    private final FaultPoints faults;
    private final Set<HostedPartition> touched = new LinkedHashSet<>();
    private final List<Appended> appended = new ArrayList<>();
    private final Queue<PendingReply> replies = new ArrayDeque<>();
    private StorageWrite write = new StorageWrite();
    private boolean syncRequired;

    GroupCommit(LogStorage storage, TailCache tail, FaultPoints faults) {
        this.storage = storage;
        this.tail = tail;
        this.faults = faults;
    }

    /** Adds a record batch or end marker, whose offset is already assigned, to the pending storage write. */
    void append(HostedPartition partition, RecordBatch batch) {
        write.append(partition.key(), batch);
        partition.count(batch);
        appended.add(new Appended(partition, batch));
        touched.add(partition);
    }

    /**
     * Includes a snapshot of the partition's state in the pending storage write, for a change that recovery cannot
     * replay from record batches.
     */
    void snapshot(HostedPartition partition) {
        partition.forceSnapshot();
        touched.add(partition);
    }

    /**
     * Deletes the batches that lie entirely before the log start offset. Readers must already see that offset, or they
     * would report the missing batches as corruption.
     *
     * @param exactBytes the total size of those batches, if it is known
     */
    void dropTrimmed(HostedPartition partition, OptionalLong exactBytes) {
        long startOffset = partition.state().startOffset();
        CleanerCheckpoint before = partition.usage().checkpoint();
        if (startOffset == before.droppedOffset()) {
            return;
        }
        double share = (double) (startOffset - before.droppedOffset())
                / (partition.state().endOffset() - before.droppedOffset());
        long bytes = exactBytes.orElse((long) (share * partition.usage().sizeBytes()));
        long keptOffset = exactBytes.isPresent() ? startOffset : firstBatchOffset(partition);
        write.dropBatches(partition.key(), 0, keptOffset, bytes);
        partition.view().evictBefore(keptOffset);
        partition.checkpoint(before.dropped(startOffset, bytes, exactBytes.isPresent()));
        snapshot(partition);
    }

    private long firstBatchOffset(HostedPartition partition) {
        long[] offset = {partition.state().startOffset()};
        if (offset[0] < partition.state().endOffset()) {
            storage.readBatches(partition.key(), offset[0], first -> {
                offset[0] = Math.min(offset[0], first.baseOffset());
                return false;
            });
        }
        return offset[0];
    }

    /** Returns the pending storage write, to which callers add their changes. */
    StorageWrite write() {
        return write;
    }

    /** Requires the pending storage write to be synced to disk before readers see it or responses are sent. */
    void requireSync() {
        syncRequired = true;
    }

    /** Queues a response to be sent after the write. If the write fails, the request is failed instead. */
    void reply(LogRequest request, Runnable reply) {
        replies.add(new PendingReply(request, reply));
    }

    /** Fails a request only after the pending storage write, which may contain the change that caused the rejection. */
    void reject(LogRequest request, KafkaException reason) {
        reply(request, () -> request.fail(reason));
    }

    /** Registers a request that needs no response, so that it is failed if the write fails. */
    void done(LogRequest request) {
        replies.add(new PendingReply(request, null));
    }

    /**
     * Writes the pending changes to storage, makes them visible to readers, then sends the queued responses.
     *
     * @throws KafkaException if the write failed; nothing was made visible or sent
     */
    void flush() {
        touched.stream().filter(HostedPartition::isSnapshotDue).forEach(this::addSnapshot);
        boolean hasBatches = !appended.isEmpty();
        if (hasBatches) {
            faults.reached(FaultPoint.BEFORE_APPEND);
        }
        store();
        if (hasBatches) {
            faults.reached(FaultPoint.AFTER_APPEND);
        }
        appended.forEach(batch -> tail.add(batch.partition.view(), batch.batch));
        touched.forEach(HostedPartition::publish);
        write = new StorageWrite();
        syncRequired = false;
        touched.clear();
        appended.clear();
        sendReplies();
    }

    private void store() {
        if (write.isEmpty()) {
            return;
        }
        if (syncRequired) {
            faults.reached(FaultPoint.BEFORE_SYNC);
        }
        storage.write(write, syncRequired);
        if (syncRequired) {
            faults.reached(FaultPoint.AFTER_SYNC);
        }
    }

    private void addSnapshot(HostedPartition partition) {
        write.put(
                StateTable.PARTITIONS,
                partition.key().snapshotKey(),
                PartitionSnapshotCodec.encode(partition.state().snapshot()));
        write.put(
                StateTable.PARTITIONS,
                partition.key().usageKey(),
                partition.usage().encode());
        partition.snapshotTaken();
    }

    private void sendReplies() {
        boolean hasResponses = replies.stream().anyMatch(pending -> pending.reply != null);
        if (hasResponses) {
            faults.reached(FaultPoint.BEFORE_REPLY);
        }
        for (PendingReply next = replies.poll(); next != null; next = replies.poll()) {
            if (next.reply != null) {
                next.reply.run();
            }
        }
        if (hasResponses) {
            faults.reached(FaultPoint.AFTER_REPLY);
        }
    }

    /** Fails all pending requests. */
    void fail(KafkaException failure) {
        for (PendingReply next = replies.poll(); next != null; next = replies.poll()) {
            next.request.fail(failure);
        }
    }

    private record Appended(HostedPartition partition, RecordBatch batch) {}

    /**
     * A request that waits for the storage write.
     *
     * @param reply sends its response; null if it needs none
     */
    private record PendingReply(
            LogRequest request, @Nullable Runnable reply) {}
}
