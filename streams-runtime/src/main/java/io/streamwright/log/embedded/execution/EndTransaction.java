package io.streamwright.log.embedded.execution;

import io.streamwright.log.client.CommitResult;
import io.streamwright.log.embedded.coordinator.EndOutcome;
import io.streamwright.log.embedded.protocol.ProducerIdentity;
import io.streamwright.log.embedded.protocol.TransactionEnd;
import org.apache.kafka.common.KafkaException;

/** Commits or aborts a transaction. */
public record EndTransaction(WriterTransaction transaction, TransactionEnd end)
        implements Call.Operation<EndTransaction.Reply> {

    /**
     * The response to a successful commit or abort, sent once it is durable and, for a commit, visible to readers.
     *
     * @param next the producer id and epoch for the writer's next transaction
     */
    public record Reply(TransactionEnd end, ProducerIdentity next, CommitResult result) {}

    @Override
    public void execute(ProtocolExecutor log, Call<Reply> call) {
        KafkaException known = transaction.failure();
        if (end == TransactionEnd.COMMIT && known != null) {
            call.reject(log, known);
            return;
        }
        EndOutcome outcome =
                log.coordinate(log.state().coordinator().decideEnd(transaction.producer(), end, log.nowMs()));
        log.groupCommit().requireSync();
        KafkaException refused = transaction.errorOf(outcome);
        if (outcome instanceof EndOutcome.Ended ended) {
            call.succeed(log, new Reply(end, ended.next(), transaction.result()));
        } else if (refused != null) {
            call.reject(log, refused);
        }
    }
}
