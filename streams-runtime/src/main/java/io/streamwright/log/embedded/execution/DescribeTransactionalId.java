package io.streamwright.log.embedded.execution;

import io.streamwright.log.embedded.coordinator.TransactionMetadata;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.KafkaException;

/** Requests the coordinator's state for one transactional id. */
public record DescribeTransactionalId(String transactionalId, CompletableFuture<Optional<TransactionMetadata>> reply)
        implements LogRequest {
    @Override
    public void execute(ProtocolExecutor log) {
        Optional<TransactionMetadata> metadata = log.state().coordinator().find(transactionalId);
        log.groupCommit().reply(this, () -> reply.complete(metadata));
    }

    @Override
    public void fail(KafkaException failure) {
        reply.completeExceptionally(failure);
    }
}
