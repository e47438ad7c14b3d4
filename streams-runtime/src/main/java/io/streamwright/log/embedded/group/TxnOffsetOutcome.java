package io.streamwright.log.embedded.group;

import io.streamwright.log.embedded.protocol.ParticipantView;
import io.streamwright.log.embedded.protocol.ProducerIdentity;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.ConcurrentTransactionsException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.TransactionAbortableException;
import org.jspecify.annotations.Nullable;

/** A group's response to a transactional offset commit. */
public sealed interface TxnOffsetOutcome {

    /**
     * Returns the exception that a Kafka client would throw; null for a success.
     *
     * @param request describes the request in the error message
     */
    default @Nullable KafkaException error(String request, ProducerIdentity producer) {
        return null;
    }

    /** The offsets take effect when the transaction commits. Also returned for a duplicate, which changes nothing. */
    record Accepted() implements TxnOffsetOutcome {}

    /** The consumer is not the group's member. */
    record UnknownMember(String memberId) implements TxnOffsetOutcome {
        @Override
        public KafkaException error(String request, ProducerIdentity producer) {
            return new CommitFailedException(
                    request + " refused: " + memberId + " is not a member any more; join the group again");
        }
    }

    /** The member's generation is not the group's current one. */
    record IllegalGeneration(int generation, int currentGeneration) implements TxnOffsetOutcome {
        @Override
        public KafkaException error(String request, ProducerIdentity producer) {
            return new CommitFailedException(request + " refused: they are of generation " + generation
                    + ", the group is in " + currentGeneration + "; join the group again");
        }
    }

    /**
     * The offsets were rejected because an earlier offset request of the transaction, number {@code expectedSequence},
     * has not arrived.
     */
    record OutOfOrder(int expectedSequence) implements TxnOffsetOutcome {
        @Override
        public KafkaException error(String request, ProducerIdentity producer) {
            return new TransactionAbortableException(
                    request + " refused: earlier ones are missing, the next number is " + expectedSequence);
        }
    }

    /** The transaction has ended, or a newer producer owns the transactional id. */
    record Fenced(ParticipantView view) implements TxnOffsetOutcome {
        @Override
        public KafkaException error(String request, ProducerIdentity producer) {
            return new ProducerFencedException(request + " came too late: its epoch is " + producer.epoch()
                    + ", the current one " + view.producerEpoch().orElse(0));
        }
    }

    /** The producer's previous transaction is still open in this group: retry after its marker arrives. */
    record OtherTransactionOpen(ParticipantView view) implements TxnOffsetOutcome {
        @Override
        public KafkaException error(String request, ProducerIdentity producer) {
            return new ConcurrentTransactionsException(request + " must wait for an older transaction: " + view);
        }
    }

    /** The coordinator must first add the group to the transaction. */
    record NotListed() implements TxnOffsetOutcome {
        @Override
        public KafkaException error(String request, ProducerIdentity producer) {
            throw new IllegalStateException(request + " were not listed before they were added");
        }
    }
}
