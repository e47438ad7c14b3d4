package io.streamwright.log.embedded.coordinator;

import io.streamwright.log.embedded.protocol.ProducerIdentity;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/** The coordinator's response to a request to add partitions or consumer groups to a transaction. */
public sealed interface AddOutcome permits AddOutcome.Listed, Refusal {

    /** Returns the exception that a Kafka client would throw; null for a success. */
    default @Nullable KafkaException error(String transactionalId, ProducerIdentity producer) {
        return null;
    }

    /**
     * The partitions or groups are added to the transaction. They may be written to only once the coordinator has
     * stored this durably.
     */
    record Listed() implements AddOutcome {}
}
