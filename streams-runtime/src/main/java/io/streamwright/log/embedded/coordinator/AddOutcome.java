package io.streamwright.log.embedded.coordinator;

import io.streamwright.log.embedded.protocol.ProducerIdentity;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/** The coordinator's response to a request to add partitions or consumer groups to a transaction. */
public sealed interface AddOutcome {

    /** Returns the exception that a Kafka client would throw; null for a success. */
    default @Nullable KafkaException error(String transactionalId, ProducerIdentity producer) {
        return null;
    }

    /**
     * The partitions or groups are added to the transaction. They may be written to only once the coordinator has
     * stored this durably.
     */
    record Listed() implements AddOutcome {}

    /** The producer's previous transaction is still completing: retry afterwards. */
    record TryLater(TransactionState state) implements AddOutcome {
        @Override
        public KafkaException error(String transactionalId, ProducerIdentity producer) {
            return CoordinatorErrors.stillEnding(transactionalId, state);
        }
    }

    /**
     * The transaction was already ended, by this producer or a newer one.
     *
     * @param current the transactional id's current producer id and epoch
     */
    record Fenced(ProducerIdentity current) implements AddOutcome {
        @Override
        public KafkaException error(String transactionalId, ProducerIdentity producer) {
            return CoordinatorErrors.fencedBy(transactionalId, producer, current);
        }
    }

    /**
     * The transaction timed out and was aborted, but the producer is not fenced. An abort request will succeed and
     * return its next epoch.
     *
     * @param current the transactional id's current producer id and epoch
     */
    record TimedOut(ProducerIdentity current) implements AddOutcome {
        @Override
        public KafkaException error(String transactionalId, ProducerIdentity producer) {
            return CoordinatorErrors.timedOut(transactionalId, producer);
        }
    }

    /**
     * The producer id and epoch in the request, {@code claimed}, were never assigned, or their transactional id has
     * expired.
     */
    record UnknownIdentity(ProducerIdentity claimed) implements AddOutcome {
        @Override
        public KafkaException error(String transactionalId, ProducerIdentity producer) {
            return CoordinatorErrors.expired(transactionalId, producer);
        }
    }
}
