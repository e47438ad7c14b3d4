package io.streamwright.log.embedded.execution;

import io.streamwright.log.embedded.coordinator.InitOutcome;
import io.streamwright.log.embedded.coordinator.InitRequest;
import io.streamwright.log.embedded.protocol.ProducerIdentity;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.KafkaException;

/**
 * A request to initialize a transactional producer, like Kafka's InitProducerId. It ends any transaction that is still
 * open under the transactional id.
 */
public record OpenTransactionalId(InitRequest request, CompletableFuture<ProducerIdentity> reply)
        implements RequestWithReply<ProducerIdentity> {

    @Override
    public void execute(ProtocolExecutor log) {
        InitOutcome outcome = decide(log);
        if (outcome instanceof InitOutcome.TryLater) {
            // The decision has ended the earlier owner's transaction, which is complete by now.
            outcome = decide(log);
        }
        log.groupCommit().requireSync();
        KafkaException refused = outcome.error(request.transactionalId());
        if (outcome instanceof InitOutcome.Opened opened) {
            log.groupCommit().reply(this, () -> reply.complete(opened.producer()));
        } else if (refused != null) {
            log.groupCommit().reject(this, refused);
        }
    }

    private InitOutcome decide(ProtocolExecutor log) {
        return log.coordinate(log.state().coordinator().decideInit(request, log.nowMs()));
    }
}
