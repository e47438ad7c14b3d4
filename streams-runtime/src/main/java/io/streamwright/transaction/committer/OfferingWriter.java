package io.streamwright.transaction.committer;

import static java.util.Objects.requireNonNull;

import io.streamwright.log.client.CommitResult;
import io.streamwright.processor.TaskId;
import io.streamwright.transaction.Offer;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** The writer of a task that hands records over, or takes them. Confined to the task's thread. */
final class OfferingWriter extends BufferingWriter<OfferingBuffer> implements Offer.Reader {
    private final OfferedTopics topics;
    private final OfferLimit limit = new OfferLimit();

    /** The buffer of the committing transaction, unless that has nothing to write. */
    private @Nullable OfferingBuffer sealed;

    private long openingsAtSeal;

    OfferingWriter(
            TaskId task,
            int memberSince,
            String transactionalId,
            Duration transactionTimeout,
            CommitRoute route,
            Supplier<OfferingBuffer> buffers,
            OfferedTopics topics) {
        super(task, memberSince, transactionalId, transactionTimeout, route, buffers);
        this.topics = topics;
    }

    @Override
    public CompletableFuture<Map<TopicPartition, OffsetAndMetadata>> open(Set<TopicPartition> inputs) {
        return super.open(inputs).thenApply(committed -> {
            topics.taskOpened();
            return committed;
        });
    }

    @Override
    public boolean isFull() {
        return super.isFull() || records.offeredRecords() >= limit.records();
    }

    @Override
    public void seal(Map<TopicPartition, OffsetAndMetadata> offsets, boolean changed) {
        openingsAtSeal = topics.openings();
        OfferingBuffer open = records;
        super.seal(offsets, changed);
        sealed = open.equals(records) ? null : open;
    }

    @Override
    public void addTaken(Map<Offer, Integer> counts) {
        requireNonNull(sealed).setTaken(counts);
    }

    @Override
    public void committed(CommitResult result) {
        if (sealed != null) {
            topics.written(result, openingsAtSeal);
            limit.committed(sealed.offeredRecords(), sealed.offers());
            sealed = null;
        }
        super.committed(result);
    }
}
