package io.streamwright.log.embedded.execution;

import com.google.common.base.CaseFormat;
import io.streamwright.log.TransactionListing;
import io.streamwright.log.embedded.coordinator.TransactionMetadata;
import io.streamwright.log.embedded.coordinator.TransactionState;
import io.streamwright.log.embedded.protocol.Participant;
import io.streamwright.log.embedded.protocol.PartitionId;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.TopicPartition;

/** Requests the latest transaction of every transactional id. */
public record ListTransactions(CompletableFuture<List<TransactionListing>> reply)
        implements RequestWithReply<List<TransactionListing>> {
    @Override
    public void execute(ProtocolExecutor log) {
        List<TransactionListing> all = log.state().coordinator().all().stream()
                .map(metadata -> listing(metadata, log.state()))
                .toList();
        log.groupCommit().reply(this, () -> reply.complete(all));
    }

    private static TransactionListing listing(TransactionMetadata metadata, LogState state) {
        Set<TopicPartition> partitions = new HashSet<>();
        for (Participant participant : metadata.participants().unacknowledged()) {
            if (participant instanceof PartitionId id) {
                partitions.add(state.partition(id).key().topicPartition());
            }
        }
        return new TransactionListing(
                metadata.transactionalId(),
                metadata.producer().producerId(),
                metadata.producer().epoch(),
                CaseFormat.UPPER_UNDERSCORE.to(
                        CaseFormat.UPPER_CAMEL, metadata.state().name()),
                metadata.timeoutMs(),
                metadata.state() == TransactionState.ONGOING
                        ? OptionalLong.of(metadata.sinceMs())
                        : OptionalLong.empty(),
                partitions);
    }
}
