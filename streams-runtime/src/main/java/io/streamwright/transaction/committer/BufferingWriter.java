package io.streamwright.transaction.committer;

import io.streamwright.log.client.CommitResult;
import io.streamwright.processor.TaskId;
import io.streamwright.topology.UndoLog;
import io.streamwright.transaction.LogCallFailedException;
import io.streamwright.transaction.RowPicker;
import io.streamwright.transaction.TaskWriter;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * Buffers a task's transactions, and queues each for the committers as a {@link TaskCommit}.
 *
 * <p>Confined to the task's thread.
 */
class BufferingWriter<B extends RecordBuffer> implements TaskWriter {
    private final TaskId task;
    private final int memberSince;
    private final String transactionalId;
    private final Duration transactionTimeout;
    private final CommitRoute route;
    private final Supplier<B> buffers;

    /** The records of the open transaction. */
    B records;

    private boolean takesRecords = true;
    private UndoLog undo = new UndoLog();
    private RowPicker picker = new RowPicker(Map.of());

    /** From the seal of a transaction that has anything to write, until it has committed or is withdrawn. */
    private @Nullable TaskCommit pending;

    private boolean isQueued;

    /** Whether a commit has failed since the last one that succeeded, so that the next should fail no bundle. */
    private boolean suspect;

    BufferingWriter(
            TaskId task,
            int memberSince,
            String transactionalId,
            Duration transactionTimeout,
            CommitRoute route,
            Supplier<B> buffers) {
        this.task = task;
        this.memberSince = memberSince;
        this.transactionalId = transactionalId;
        this.transactionTimeout = transactionTimeout;
        this.route = route;
        this.buffers = buffers;
        this.records = buffers.get();
    }

    @Override
    public String transactionalId() {
        return transactionalId;
    }

    @Override
    public boolean isFull() {
        return records.isFull;
    }

    @Override
    public CompletableFuture<Map<TopicPartition, OffsetAndMetadata>> open(Set<TopicPartition> inputs) {
        return route.open(inputs);
    }

    @Override
    public void takeRecords(boolean takes) {
        takesRecords = takes;
    }

    @Override
    public void undoWith(UndoLog log) {
        undo = log;
    }

    @Override
    public void offerRowsTo(RowPicker next) {
        picker = next;
    }

    @Override
    public void append(
            TopicPartition partition,
            long timestamp,
            byte @Nullable [] key,
            byte @Nullable [] value,
            Header[] headers) {
        if (!takesRecords) {
            throw new IllegalStateException("task " + task + " takes no output, because it has no open transaction");
        }
        if (undo.isRecording()) {
            undo.add(records.undoOfAppend(partition));
        }
        try {
            int _ = records.append(partition, timestamp, key, value, headers);
        } catch (RuntimeException e) {
            throw LogCallFailedException.beforeWriting(e);
        }
        if (records.isLarge()) {
            undo.giveUp();
        }
        picker.offer(partition.topic(), timestamp, key, value, headers);
    }

    @Override
    public void seal(Map<TopicPartition, OffsetAndMetadata> offsets, boolean changed) {
        picker.deliver();
        if (changed || !records.partitions.isEmpty()) { // an idle task leaves no trace on the log
            records.seal();
            pending = new TaskCommit(task, records, offsets, memberSince);
            isQueued = false;
            records = buffers.get();
        }
    }

    @Override
    public CompletableFuture<CommitResult> commit() {
        TaskCommit commit = pending;
        if (commit == null) {
            return CompletableFuture.completedFuture(CommitResult.NOTHING_WRITTEN);
        }
        if (isQueued) {
            if (!commit.hasFailed()) {
                return commit.nextReply();
            }
            suspect = true;
            if (commit.isClaimed()) {
                return CompletableFuture.failedFuture(commit.unknownOutcome());
            }
            commit = new TaskCommit(task, commit.records, commit.offsets, memberSince);
            pending = commit;
        }
        isQueued = true;
        CompletableFuture<CommitResult> reply = commit.nextReply();
        route.add(commit, suspect || commit.records.isLarge());
        return reply;
    }

    @Override
    public long sendingTimeMs() {
        return pending != null && pending.records.isLarge() ? transactionTimeout.toMillis() : 0;
    }

    @Override
    public CompletableFuture<CommitResult> outcome() {
        TaskCommit commit = pending;
        return commit == null ? CompletableFuture.completedFuture(CommitResult.NOTHING_WRITTEN) : commit.outcome();
    }

    @Override
    public @Nullable RuntimeException lastCommitError() {
        return pending == null ? null : pending.lastError();
    }

    @Override
    public void committed(CommitResult result) {
        if (pending != null) {
            pending.records.recycle();
            pending = null;
            suspect = false;
        }
    }

    @Override
    public CompletableFuture<@Nullable Void> abort() {
        TaskCommit commit = pending;
        suspect |= commit != null;
        return discard().<@Nullable Void>thenApply(hadNoEffect -> {
            if (commit != null && !hadNoEffect) {
                throw commit.unknownOutcome();
            }
            return null;
        });
    }

    @Override
    public void abandon() {
        var _ = discard();
        route.abandon();
    }

    @Override
    public void close() {
        abandon();
        route.close();
    }

    /** Drops the open transaction and withdraws the committing one. */
    private CompletableFuture<Boolean> discard() {
        records.release();
        records = buffers.get();
        if (pending == null) {
            return CompletableFuture.completedFuture(true);
        }
        CompletableFuture<Boolean> withdrawn = pending.withdraw();
        pending.records.release();
        pending = null;
        return withdrawn;
    }
}
