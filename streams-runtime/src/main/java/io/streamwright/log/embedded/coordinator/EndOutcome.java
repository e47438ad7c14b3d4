package io.streamwright.log.embedded.coordinator;

import io.streamwright.log.embedded.protocol.ProducerIdentity;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/** The coordinator's response to a commit or abort request. */
public sealed interface EndOutcome {

    /** Returns the exception that a Kafka client would throw; null for a success. */
    default @Nullable KafkaException error(String transactionalId, ProducerIdentity producer) {
        return null;
    }

    /**
     * The coordinator has accepted the commit or abort, now or on an earlier attempt. Readers see the result once the
     * end markers are written.
     *
     * @param next the producer id and epoch for the next transaction
     */
    record Ended(ProducerIdentity next) implements EndOutcome {}

    /** The producer's previous transaction is still completing: retry afterwards. */
    record TryLater(TransactionState state) implements EndOutcome {
        @Override
        public KafkaException error(String transactionalId, ProducerIdentity producer) {
            return CoordinatorErrors.stillEnding(transactionalId, state);
        }
    }

    /**
     * The transaction was already ended differently, or by a newer producer.
     *
     * @param current the transactional id's current producer id and epoch
     */
    record Fenced(ProducerIdentity current) implements EndOutcome {
        @Override
        public KafkaException error(String transactionalId, ProducerIdentity producer) {
            return CoordinatorErrors.fencedBy(transactionalId, producer, current);
        }
    }

    /**
     * The commit arrived after the transaction timed out, but the producer is not fenced. An abort request will succeed
     * and return its next epoch.
     *
     * @param current the transactional id's current producer id and epoch
     */
    record TimedOut(ProducerIdentity current) implements EndOutcome {
        @Override
        public KafkaException error(String transactionalId, ProducerIdentity producer) {
            return CoordinatorErrors.timedOut(transactionalId, producer);
        }
    }

    /**
     * The producer id and epoch in the request, {@code claimed}, were never assigned, or their transactional id has
     * expired.
     */
    record UnknownIdentity(ProducerIdentity claimed) implements EndOutcome {
        @Override
        public KafkaException error(String transactionalId, ProducerIdentity producer) {
            return CoordinatorErrors.expired(transactionalId, producer);
        }
    }
}
