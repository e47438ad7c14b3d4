package io.streamwright.log.embedded.coordinator;

import io.streamwright.log.embedded.protocol.ProducerIdentity;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InvalidTxnTimeoutException;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.jspecify.annotations.Nullable;

/** The coordinator's response to a request to open a transactional id. */
public sealed interface InitOutcome {

    /** Returns the exception that a Kafka client would throw; null for a success. */
    default @Nullable KafkaException error(String transactionalId) {
        return null;
    }

    /** The client may now use the transactional id, with a producer id and epoch that no other client has had. */
    record Opened(ProducerIdentity producer) implements InitOutcome {}

    /** The id's last transaction is still completing (Kafka's {@code CONCURRENT_TRANSACTIONS}): retry afterwards. */
    record TryLater(TransactionState state) implements InitOutcome {
        @Override
        public KafkaException error(String transactionalId) {
            return Refusal.TryLater.stillEnding(transactionalId, state);
        }
    }

    /** The producer id and epoch in the request, {@code claimed}, were fenced by a newer producer or never assigned. */
    record Fenced(ProducerIdentity claimed) implements InitOutcome {
        @Override
        public KafkaException error(String transactionalId) {
            return new ProducerFencedException("transactional id " + transactionalId + " is not owned by " + claimed
                    + " any more: another writer has opened it");
        }
    }

    /** The requested transaction timeout is not between 1 and {@code maxTimeoutMs}. */
    record InvalidTimeout(long timeoutMs, long maxTimeoutMs) implements InitOutcome {
        @Override
        public KafkaException error(String transactionalId) {
            return new InvalidTxnTimeoutException("transaction timeout of " + transactionalId + " is " + timeoutMs
                    + " ms; the log allows 1 to " + maxTimeoutMs + " ms: lower the writer's timeout");
        }
    }
}
