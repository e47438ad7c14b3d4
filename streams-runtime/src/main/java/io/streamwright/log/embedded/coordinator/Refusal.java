package io.streamwright.log.embedded.coordinator;

import io.streamwright.log.embedded.protocol.ProducerIdentity;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.ConcurrentTransactionsException;
import org.apache.kafka.common.errors.InvalidPidMappingException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.errors.TransactionAbortableException;

/** The coordinator's reason to refuse a producer, whether that adds to its transaction or ends it. */
public sealed interface Refusal extends AddOutcome, EndOutcome {
    @Override
    KafkaException error(String transactionalId, ProducerIdentity producer);

    /** The producer's previous transaction is still completing: retry afterwards. */
    record TryLater(TransactionState state) implements Refusal {
        @Override
        public KafkaException error(String transactionalId, ProducerIdentity producer) {
            return stillEnding(transactionalId, state);
        }

        static KafkaException stillEnding(String transactionalId, TransactionState state) {
            return new ConcurrentTransactionsException(
                    "the last transaction of " + transactionalId + " is still being ended (" + state + "): try again");
        }
    }

    /**
     * The transaction was already ended, by a newer producer or by this one. Only a repeated end of the same kind succeeds.
     *
     * @param current the transactional id's current producer id and epoch
     */
    record Fenced(ProducerIdentity current) implements Refusal {
        @Override
        public KafkaException error(String transactionalId, ProducerIdentity producer) {
            return new ProducerFencedException("transaction of " + transactionalId + " was ended by another writer: "
                    + producer + " is fenced by " + current);
        }
    }

    /**
     * The transaction timed out and was aborted, but the producer is not fenced. An abort request will succeed and
     * return its next epoch. Kafka's clients report this inconsistently; here it is abortable.
     *
     * @param current the transactional id's current producer id and epoch
     */
    record TimedOut(ProducerIdentity current) implements Refusal {
        @Override
        public KafkaException error(String transactionalId, ProducerIdentity producer) {
            return new TransactionAbortableException("transaction of " + transactionalId + " with " + producer
                    + " was open for longer than its timeout and was aborted: abort it here too, then "
                    + "write it again; commit more often or raise the transaction timeout if that happens again");
        }
    }

    /**
     * The producer id and epoch in the request, {@code claimed}, were never assigned, or their transactional id has
     * expired.
     */
    record UnknownIdentity(ProducerIdentity claimed) implements Refusal {
        @Override
        public KafkaException error(String transactionalId, ProducerIdentity producer) {
            return new InvalidPidMappingException("the log does not know " + producer + " of " + transactionalId
                    + " any more: open the transactional id again");
        }
    }
}
