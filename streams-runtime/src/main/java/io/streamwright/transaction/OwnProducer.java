package io.streamwright.transaction;

import io.streamwright.log.CommitResult;
import io.streamwright.log.GroupMembership;
import io.streamwright.log.LogClient;
import io.streamwright.log.TransactionalWriter;
import io.streamwright.log.WriterOptions;
import io.streamwright.processor.TaskId;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * Writes a task's records at once, with a producer of its own. The task's transactional id fences its previous owner.
 *
 * <p>Confined to the task's worker, except that a log thread opens the transactional id.
 */
public final class OwnProducer implements TaskWriter {
    private static final int NEVER = -1;

    private final LogClient log;
    private final WriterOptions options;
    private final GroupMembership membership;
    private final AtomicInteger openings = new AtomicInteger();

    /** The open or opening producer; null if there is none. */
    private @Nullable CompletableFuture<TransactionalWriter> writer;

    // Volatile: written by the opening thread and the worker, never concurrently.
    /**
     * The group generation in which the producer was last initialized or offsets were last added to a transaction;
     * negative before the first initialization.
     */
    private volatile int usedGeneration = NEVER;

    public OwnProducer(LogClient log, WriterOptions options, GroupMembership membership) {
        this.log = log;
        this.options = options;
        this.membership = membership;
    }

    /** Returns the transactional id of a task that has a producer of its own. */
    public static String transactionalId(String applicationId, TaskId task) {
        return applicationId + "-" + task;
    }

    @Override
    public String transactionalId() {
        return options.transactionalId();
    }

    @Override
    public boolean buffersOutput() {
        return false;
    }

    @Override
    public boolean isFull() {
        return false;
    }

    @Override
    public CompletableFuture<Map<TopicPartition, OffsetAndMetadata>> open(Set<TopicPartition> inputs) {
        Executor calls = log.blockingCalls();
        CompletableFuture<TransactionalWriter> opened = writer;
        if (opened == null || opened.isCompletedExceptionally()) {
            opened = CompletableFuture.completedFuture(options).thenApplyAsync(this::openWriter, calls);
            writer = opened;
        }
        return opened.thenApplyAsync(any -> log.topics().committedOffsets(membership.groupId(), inputs), calls);
    }

    /** Reopening confirms the group membership first, to avoid fencing a new owner of the task. */
    private TransactionalWriter openWriter(WriterOptions writerOptions) {
        if (usedGeneration != NEVER) {
            membership.confirm(usedGeneration);
        }
        int generation = membership.generation();
        TransactionalWriter opened = log.openWriter(writerOptions);
        usedGeneration = generation;
        openings.incrementAndGet();
        return opened;
    }

    @Override
    public int openings() {
        return openings.get();
    }

    @Override
    public void begin() {
        current().begin();
    }

    @Override
    public void append(
            TopicPartition partition,
            long timestamp,
            byte @Nullable [] key,
            byte @Nullable [] value,
            Header[] headers) {
        current().append(partition, timestamp, key, value, headers);
    }

    @Override
    public void addOffsets(Map<TopicPartition, OffsetAndMetadata> offsets, boolean changed) {
        if (changed) { // an idle task leaves no trace on the log
            usedGeneration = membership.generation();
            current().addOffsets(offsets, membership);
        }
    }

    @Override
    public CompletableFuture<CommitResult> commit() {
        return current().commit();
    }

    @Override
    public void committed() {
        // the producer has the records
    }

    @Override
    public CompletableFuture<@Nullable Void> abort() {
        return current().abort();
    }

    /** Discards the producer. If it is still opening, it is closed afterwards. */
    @Override
    public void abandon() {
        CompletableFuture<TransactionalWriter> old = writer;
        writer = null;
        if (old != null) {
            var unused = old.thenAccept(TransactionalWriter::close);
        }
    }

    private TransactionalWriter current() {
        TransactionalWriter current = writer == null ? null : writer.getNow(null);
        if (current == null) {
            throw new IllegalStateException("transaction " + transactionalId() + " is not open");
        }
        return current;
    }
}
