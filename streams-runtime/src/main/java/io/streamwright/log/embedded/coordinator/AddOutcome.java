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

    /** The participants are added. Their data may be written only once the decision's records are durable. */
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
     * The transaction timed out and was aborted, but the producer still owns the id. An abort request will succeed and
     * return its next identity.
     *
     * @param current the transactional id's current producer id and epoch
     */
    record TimedOut(ProducerIdentity current) implements AddOutcome {
        @Override
        public KafkaException error(String transactionalId, ProducerIdentity producer) {
            return CoordinatorErrors.timedOut(transactionalId, producer);
        }
    }

    /** The claimed identity was never assigned, or its transactional id has expired. */
    record UnknownIdentity(ProducerIdentity claimed) implements AddOutcome {
        @Override
        public KafkaException error(String transactionalId, ProducerIdentity producer) {
            return CoordinatorErrors.expired(transactionalId, producer);
        }
    }
}
