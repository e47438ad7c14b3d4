package io.streamwright.log.embedded;

import io.streamwright.log.client.CommitResult;
import io.streamwright.log.client.GroupCommitSupport;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.WriterCallOrder;
import io.streamwright.log.embedded.execution.AddOffsets;
import io.streamwright.log.embedded.execution.AppendBatch;
import io.streamwright.log.embedded.execution.Call;
import io.streamwright.log.embedded.execution.EndTransaction;
import io.streamwright.log.embedded.execution.LogRequest;
import io.streamwright.log.embedded.execution.RequestSequence;
import io.streamwright.log.embedded.execution.WriterTransaction;
import io.streamwright.log.embedded.group.GroupMember;
import io.streamwright.log.embedded.protocol.ProducerIdentity;
import io.streamwright.log.embedded.protocol.TransactionEnd;
import io.streamwright.log.embedded.read.PartitionView;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.OffsetMetadataTooLarge;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * The transactional producer of the embedded log, which batches records and sends the batches to the log's event loop.
 *
 * <p>Each transaction is confined to one thread; another thread may begin the next. The loop reports results through
 * futures and a shared {@code WriterTransaction}, which the writer checks on its next call.
 */
final class EmbeddedWriter implements GroupCommitSupport.Writer {
    /** Kafka's default {@code offset.metadata.max.bytes}. */
    private static final int MAX_METADATA_LENGTH = 4096;

    private final EmbeddedLog log;
    private final String transactionalId;
    private final WriterCallOrder<WriterTransaction> order;
    private final Map<TopicPartition, PartitionBuffer> buffers = new HashMap<>();

    /** The number of the open transaction's offset commits, by group. */
    private final Map<String, Integer> offsetSequences = new HashMap<>();

    /** The requests of the open transaction that wait to be sent together. */
    private final List<LogRequest> unsent = new ArrayList<>();

    /** Whether the log may have received a request of the open transaction. */
    private boolean anythingSent;

    private ProducerIdentity producer;

    /**
     * The response to the last commit or abort, which has the producer id and epoch for the next transaction; null
     * before the first.
     */
    private @Nullable CompletableFuture<EndTransaction.Reply> lastEnd;

    EmbeddedWriter(EmbeddedLog log, String transactionalId, ProducerIdentity producer) {
        this.log = log;
        this.transactionalId = transactionalId;
        this.producer = producer;
        this.order = new WriterCallOrder<>(transactionalId);
    }

    @Override
    public String transactionalId() {
        return transactionalId;
    }

    @Override
    public void begin() {
        order.begin(() -> {
            if (lastEnd != null && !lastEnd.isCompletedExceptionally()) {
                producer = lastEnd.join().next();
            }
            return new WriterTransaction(transactionalId, producer);
        });
        offsetSequences.clear();
        unsent.clear();
        anythingSent = false;
        buffers.values().removeIf(buffer -> buffer.isStale(log.topics()));
        buffers.values().forEach(PartitionBuffer::reset);
    }

    @Override
    public void append(
            TopicPartition partition,
            long timestamp,
            byte @Nullable [] key,
            byte @Nullable [] value,
            Header[] headers) {
        WriterTransaction open = writable();
        PartitionBuffer buffer = bufferOf(partition);
        long bytes = buffer.checkedSize(timestamp, key, value, headers);
        if (buffer.isFullFor(bytes)) {
            unsent.add(new AppendBatch(open, buffer.key(), buffer.seal(open.producer())));
            send(open);
        }
        buffer.add(timestamp, key, value, headers);
    }

    /** Returns the open transaction; throws if there is none or it can no longer commit. */
    private WriterTransaction writable() {
        WriterTransaction open = order.current();
        KafkaException failure = open.failure();
        if (failure != null) {
            throw failure;
        }
        order.requireWritable();
        return open;
    }

    private PartitionBuffer bufferOf(TopicPartition partition) {

        PartitionBuffer buffer = buffers.get(partition);
        if (buffer == null) {
            PartitionView view = log.topics().view(partition);
            RecordLimit limit = log.topics()
                    .describe(partition.topic())
                    .map(RecordLimit::of)
                    .orElseThrow();
            buffer = new PartitionBuffer(partition, view.key(), limit);
            buffers.put(partition, buffer);
        }

        return buffer;
    }

    @Override
    public void addOffsets(Map<TopicPartition, OffsetAndMetadata> offsets, GroupMembership membership) {
        WriterTransaction open = writable();
        try {
            addOffsets(open, offsets, membership);
        } catch (RuntimeException failure) {
            open.failUnsent(failure);
            throw failure;
        }
    }

    private void addOffsets(
            WriterTransaction open, Map<TopicPartition, OffsetAndMetadata> offsets, GroupMembership membership) {
        offsets.forEach((partition, offset) -> {
            if (offset.metadata().length() > MAX_METADATA_LENGTH) {
                throw new OffsetMetadataTooLarge("metadata of the offset of partition " + partition + " has "
                        + offset.metadata().length() + " characters, the log allows " + MAX_METADATA_LENGTH);
            }
        });
        GroupMember member = new GroupMember(membership.memberId(), membership.generation());
        int sequence = offsetSequences.merge(membership.groupId(), 1, Integer::sum) - 1;
        unsent.add(new AddOffsets(open, membership.groupId(), member, sequence, offsets));
    }

    /** Waits for nothing, because the loop executes requests in order: later lookups find the offsets unstable. */
    @Override
    public CompletableFuture<?> flush() {
        WriterTransaction open = writable();
        sealAll(open);
        if (!unsent.isEmpty()) {
            send(open);
        }
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<CommitResult> commit() {
        WriterTransaction open = order.current();
        KafkaException failure = open.failure();
        if (failure != null) {
            return CompletableFuture.failedFuture(failure);
        }
        if (!order.isEndRequested()) {
            sealAll(open);
        }
        if (!anythingSent && unsent.isEmpty()) {
            order.endEmpty();
            return CompletableFuture.completedFuture(CommitResult.NOTHING_WRITTEN);
        }
        return end(open, TransactionEnd.COMMIT, EndTransaction.Reply::result);
    }

    private void sealAll(WriterTransaction open) {
        for (PartitionBuffer buffer : buffers.values()) {
            if (!buffer.isEmpty()) {
                unsent.add(new AppendBatch(open, buffer.key(), buffer.seal(open.producer())));
            }
        }
    }

    @Override
    public CompletableFuture<@Nullable Void> abort() {
        return order.abort(this::abort);
    }

    private CompletableFuture<@Nullable Void> abort(WriterTransaction open) {
        unsent.clear();
        if (!anythingSent) {
            order.endEmpty();
            return CompletableFuture.completedFuture(null);
        }
        return end(open, TransactionEnd.ABORT, _ -> null);
    }

    private <T extends @Nullable Object> CompletableFuture<T> end(
            WriterTransaction open, TransactionEnd how, Function<EndTransaction.Reply, T> result) {
        CompletableFuture<EndTransaction.Reply> reply = new CompletableFuture<>();
        unsent.add(new Call<>(new EndTransaction(open, how), reply));
        lastEnd = reply;
        CompletableFuture<T> ended = order.end(how == TransactionEnd.COMMIT, reply, result);
        try {
            send(open);
        } catch (RuntimeException failure) {
            // Nothing is in flight: fail the future, so that the caller can abort.
            reply.completeExceptionally(failure);
        }
        return ended;
    }

    private void send(WriterTransaction open) {
        var requests = new RequestSequence(unsent);
        unsent.clear();
        anythingSent = true;
        try {
            log.post(requests);
        } catch (RuntimeException | Error failure) {
            open.failUnsent(failure);
            throw failure;
        }
    }

    @Override
    public Map<TopicPartition, Long> unacknowledged() {
        return Map.of();
    }

    @Override
    public long throttleTimeMs() {
        return 0;
    }

    @Override
    public boolean trySettle() {
        return false;
    }

    @Override
    public boolean isReusable() {
        return true;
    }

    @Override
    public void close() {
        order.close();
        buffers.clear();
        unsent.clear();
    }
}
