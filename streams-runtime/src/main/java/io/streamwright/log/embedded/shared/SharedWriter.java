package io.streamwright.log.embedded.shared;

import io.streamwright.log.client.CommitResult;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.embedded.protocol.ProducerIdentity;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * A transactional producer that writes directly while the embedded log is open in this process, and through a {@link
 * SpoolingWriter} once another process has it. The switch happens between transactions, because that process must wait
 * for direct ones to end.
 *
 * <p>For use by one thread at a time.
 */
final class SharedWriter implements TransactionalWriter {
    private final SpoolingWriter spooling;
    private final Optional<Gate> transactions;
    private final Consumer<TransactionalWriter> onClose;

    // Atomic: the log's thread clears it when the transaction ends.
    private final AtomicBoolean inGate = new AtomicBoolean();

    private TransactionalWriter delegate;

    SharedWriter(
            Optional<Ownership> ownership,
            ProducerIdentity producer,
            SpoolingWriter spooling,
            Consumer<TransactionalWriter> onClose) {
        this.spooling = spooling;
        this.transactions = ownership.map(Ownership::transactions);
        this.onClose = onClose;
        this.delegate = ownership
                .map(owned -> owned.log().writer(spooling.transactionalId(), producer))
                .orElse(spooling);
    }

    @Override
    public String transactionalId() {
        return delegate.transactionalId();
    }

    @Override
    public void begin() {
        delegate.begin();
        if (delegate == spooling) {
            return;
        }
        if (transactions.orElseThrow().enter()) {
            inGate.set(true);
        } else {
            delegate.close();
            delegate = spooling;
            delegate.begin();
        }
    }

    @Override
    public void append(
            TopicPartition partition,
            long timestamp,
            byte @Nullable [] key,
            byte @Nullable [] value,
            Header[] headers) {
        delegate.append(partition, timestamp, key, value, headers);
    }

    @Override
    public void addOffsets(Map<TopicPartition, OffsetAndMetadata> offsets, GroupMembership membership) {
        delegate.addOffsets(offsets, membership);
    }

    @Override
    public CompletableFuture<CommitResult> commit() {
        return leavingGate(delegate.commit());
    }

    @Override
    public CompletableFuture<@Nullable Void> abort() {
        return this.<@Nullable Void>leavingGate(delegate.abort());
    }

    /**
     * Stops counting the transaction as in progress once its commit or abort, {@code ending}, succeeds, so that another
     * process may take over the log. Returns a separate future for the result, because a dependent one would wrap the
     * log's exception.
     */
    private <T extends @Nullable Object> CompletableFuture<T> leavingGate(CompletableFuture<T> ending) {
        CompletableFuture<T> ended = new CompletableFuture<>();
        var _ = ending.whenComplete((result, failure) -> {
            if (failure == null) {
                leaveGate();
                ended.complete(result);
            } else {
                ended.completeExceptionally(failure);
            }
        });
        return ended;
    }

    private void leaveGate() {
        if (inGate.getAndSet(false)) {
            transactions.orElseThrow().leave();
        }
    }

    @Override
    public CompletableFuture<?> flush() {
        return CompletableFuture.completedFuture(null); // no tasks share this writer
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
    public void close() {
        delegate.close();
        leaveGate();
        onClose.accept(this);
    }
}
