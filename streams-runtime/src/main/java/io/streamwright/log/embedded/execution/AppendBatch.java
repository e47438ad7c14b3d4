package io.streamwright.log.embedded.execution;

import io.streamwright.log.embedded.batch.RecordBatch;
import io.streamwright.log.embedded.partition.AppendOutcome;
import io.streamwright.log.embedded.partition.AppendRequest;
import io.streamwright.log.embedded.partition.PartitionState;
import io.streamwright.log.embedded.protocol.PartitionId;
import io.streamwright.log.embedded.storage.PartitionKey;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InvalidPidMappingException;
import org.jspecify.annotations.Nullable;

/**
 * A request to append a record batch in a transaction. There is no response: a failure is recorded in the transaction
 * and prevents its commit.
 *
 * @param key the destination partition
 * @param batch the encoded records, which the sender must no longer use
 */
public record AppendBatch(WriterTransaction transaction, PartitionKey key, RecordBatch batch) implements LogRequest {

    @Override
    public void execute(ProtocolExecutor log) {
        // A failed transaction never commits, so skip its remaining batches.
        KafkaException refused = transaction.failure() == null ? append(log) : null;
        if (refused != null) {
            // Record the failure now: the commit request may follow in this same iteration.
            transaction.fail(refused);
        }
        log.groupCommit().done(this);
    }

    private @Nullable KafkaException append(ProtocolExecutor log) {
        PartitionId id = new PartitionId(key.topicId(), key.partition());
        HostedPartition partition = log.state().find(key);
        if (partition == null) {
            // Not abortable: a task must check its stores again before it writes to a recreated changelog.
            return new InvalidPidMappingException("topic " + key.topic() + " was deleted after writer "
                    + transaction.transactionalId() + " had used it; open a new writer");
        }
        PartitionState state = partition.state();
        boolean listed = false;
        if (!state.isOpen(transaction.producer())) {
            KafkaException notListed = transaction.errorOfFirstBatch(log.list(transaction.producer(), id));
            if (notListed != null) {
                return notListed;
            }
            listed = true;
        }
        AppendRequest request = new AppendRequest(transaction.producer(), batch.baseSequence(), batch.count(), listed);
        AppendOutcome outcome = log.append(partition, request, batch);
        if (outcome instanceof AppendOutcome.Appended appended) {
            transaction.wrote(key.topicPartition(), appended.baseOffset() + batch.count());
        }
        return transaction.errorOf(outcome, key.topicPartition());
    }

    @Override
    public void fail(KafkaException failure) {
        transaction.fail(failure);
    }

    @Override
    public int sizeBytes() {
        return batch.sizeBytes();
    }
}
