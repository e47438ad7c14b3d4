package io.streamwright.log.embedded.coordinator;

import io.streamwright.log.embedded.protocol.ProducerIdentity;
import org.apache.kafka.common.KafkaException;
import org.jspecify.annotations.Nullable;

/** The coordinator's response to a commit or abort request. */
public sealed interface EndOutcome permits EndOutcome.Ended, Refusal {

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
}
