package io.streamwright.log.kafka;

import io.streamwright.loop.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Fetches the client instance ids (KIP-714) of several clients within one shared timeout. Clients allow this call from
 * any thread.
 */
final class InstanceIdRequest {
    private final Clock clock;
    private final long startNanos;
    private final Duration limit;

    InstanceIdRequest(Clock clock, Duration limit) {
        this.clock = clock;
        this.startNanos = clock.nanoTime();
        this.limit = limit;
    }

    /**
     * Fetches one client's id.
     *
     * @param name the client's name, for messages
     * @param client its {@code clientInstanceId} method
     * @return empty if the client pushes no metrics
     * @throws TimeoutException if no broker assigned an id in time
     */
    Optional<Uuid> ask(String name, Function<Duration, @Nullable Uuid> client) {
        Duration left = limit.minusNanos(clock.nanoTime() - startNanos);
        try {
            Uuid id = client.apply(left.isNegative() ? Duration.ZERO : left);
            if (id == null) {
                throw new TimeoutException("no broker has given client " + name + " an id in " + limit
                        + "; brokers without a receiver of clients' metrics (KIP-714) never do");
            }
            return Optional.of(id);
        } catch (IllegalStateException pushesNone) {
            return Optional.empty();
        }
    }
}
