package io.streamwright.log.embedded.coordinator;

import io.streamwright.log.embedded.protocol.ProducerIdentity;
import org.jspecify.annotations.Nullable;

/**
 * A request to open a transactional id, like Kafka's InitProducerId.
 *
 * @param timeoutMs the transaction timeout
 * @param known the client's existing producer id and epoch, to continue as the same producer (KIP-360); null for a new
 *     producer, which fences the current one
 */
public record InitRequest(
        String transactionalId, long timeoutMs, @Nullable ProducerIdentity known) {
    public InitRequest {
        if (transactionalId.isEmpty()) {
            throw new IllegalArgumentException("empty transactional id");
        }
    }
}
