package io.streamwright.transaction.committer;

import io.streamwright.log.CommitResult;
import io.streamwright.processor.TaskId;
import io.streamwright.transaction.Offer;
import io.streamwright.transaction.TaskWriter;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * Buffers a task's transactions and hands each to the committers, as a {@link TaskCommit}.
 *
 * <p>Confined to the task's thread.
 */
final class GroupedWriter implements TaskWriter {
    private final TaskId task;
    private final int memberSince;
    private final String transactionalId;
    private final CommitRoute route;
    private final Supplier<RecordBuffer> buffers;
    private final OfferedTopics offeredTopics;
    private final OfferLimit offerLimit = new OfferLimit();

    private RecordBuffer records;
    private Map<TopicPartition, OffsetAndMetadata> offsets = Map.of();
    private boolean offsetsChanged;
    private Map<Offer, Integer> taken = Map.of();
    private long openingsAtSeal;
    private @Nullable PendingCommit pending;

    /** Whether a commit has failed since the last one that succeeded, so that the next should fail no group. */
    private boolean suspect;

    private boolean abandoned = true;
    private int openings;

    GroupedWriter(
            TaskId task,
            String transactionalId,
            CommitRoute route,
            CommitterResources shared,
            BufferBudget budget,
            OfferedTopics offeredTopics) {
        this.task = task;
        this.memberSince = shared.membership().memberSince();
        this.transactionalId = transactionalId;
        this.route = route;
        this.offeredTopics = offeredTopics;
        this.buffers = () -> new RecordBuffer(
                budget, partition -> shared.support().recordCheck(transactionalId, partition), offeredTopics);
        this.records = buffers.get();
    }

    @Override
    public String transactionalId() {
        return transactionalId;
    }

    @Override
    public boolean isFull() {
        return records.isFull() || records.offeredRecords() >= offerLimit.records();
    }

    @Override
    public CompletableFuture<Map<TopicPartition, OffsetAndMetadata>> open(Set<TopicPartition> inputs) {
        if (abandoned) {
            abandoned = false;
            openings++;
        }
        return route.open(inputs);
    }

    @Override
    public int openings() {
        return openings;
    }

    @Override
    public void append(
            TopicPartition partition,
            long timestamp,
            byte @Nullable [] key,
            byte @Nullable [] value,
            Header[] headers) {
        records.append(partition, timestamp, key, value, headers);
    }

    @Override
    public void addTaken(Map<Offer, Integer> counts) {
        taken = Map.copyOf(counts);
    }

    @Override
    public void addOffsets(Map<TopicPartition, OffsetAndMetadata> newOffsets, boolean changed) {
        offsets = newOffsets;
        offsetsChanged = changed;
        openingsAtSeal = offeredTopics.openings();
        records.seal();
    }

    @Override
    public CompletableFuture<CommitResult> commit() {
        PendingCommit last = pending;
        if (last == null) {
            if (records.isEmpty() && !offsetsChanged) { // an idle task leaves no trace on the log
                return CompletableFuture.completedFuture(CommitResult.NOTHING_WRITTEN);
            }
            var commit = new TaskCommit(task, records, offsets, taken, memberSince);
            taken = Map.of();
            records = buffers.get();
            return submit(commit);
        }
        if (!last.hasFailed()) {
            return last.nextReply();
        }
        suspect = true;
        return last.isClaimed() ? CompletableFuture.failedFuture(unknownOutcome()) : submit(last.commit());
    }

    private CompletableFuture<CommitResult> submit(TaskCommit commit) {
        PendingCommit next = new PendingCommit(commit);
        pending = next;
        CompletableFuture<CommitResult> reply = next.nextReply();
        route.add(next, suspect || commit.records().isLarge());
        return reply;
    }

    private ProducerFencedException unknownOutcome() {
        return new ProducerFencedException("the commit of task " + task
                + " may have taken effect: reopen the task, whose committed offsets show the outcome");
    }

    @Override
    public void committed() {
        if (pending != null) {
            RecordBuffer sent = pending.commit().records();
            offeredTopics.written(pending.result(), openingsAtSeal);
            offerLimit.committed(sent.offeredRecords(), sent.offers());
            sent.recycle();
            pending = null;
            suspect = false;
        }
    }

    @Override
    public CompletableFuture<@Nullable Void> abort() {
        suspect |= pending != null;
        CompletableFuture<@Nullable Void> reply = new CompletableFuture<>();
        var unused = discard().thenAccept(hadNoEffect -> {
            if (hadNoEffect) {
                reply.complete(null);
            } else {
                reply.completeExceptionally(unknownOutcome());
            }
        });
        return reply;
    }

    @Override
    public void abandon() {
        var unused = discard();
        abandoned = true;
        route.abandon();
    }

    @Override
    public void close() {
        route.close();
    }

    /** Drops the open transaction and withdraws the committing one. */
    private CompletableFuture<Boolean> discard() {
        taken = Map.of();
        records.release();
        records = buffers.get();
        if (pending == null) {
            return CompletableFuture.completedFuture(true);
        }
        CompletableFuture<Boolean> withdrawn = pending.withdraw();
        pending.commit().records().release();
        pending = null;
        return withdrawn;
    }
}
