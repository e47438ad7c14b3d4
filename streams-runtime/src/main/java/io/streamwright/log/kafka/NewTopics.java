package io.streamwright.log.kafka;

import io.streamwright.loop.Clock;
import io.streamwright.loop.Pause;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;

/**
 * Repeats requests about a topic that was just created. Each broker learns of it in its own time, and the admin client
 * asks any of them, so a topic that one response described can be missing from the next.
 *
 * <p>Thread-safe.
 */
final class NewTopics {
    private static final Duration PROPAGATION_LIMIT = Duration.ofSeconds(5);
    private static final long RETRY_MS = 20;

    private final Clock clock;
    private final Map<String, Long> createdNanos = new ConcurrentHashMap<>();

    NewTopics(Clock clock) {
        this.clock = clock;
    }

    /** Records that the controller has the topic. */
    void created(String topic) {
        createdNanos.put(topic, clock.nanoTime());
    }

    void deleted(String topic) {
        createdNanos.remove(topic);
    }

    /**
     * Returns the response to a request about a topic.
     *
     * @throws UnknownTopicOrPartitionException if the topic is unknown and not new
     */
    <T> T ask(String topic, Supplier<T> request) {
        return ask(topic, request, request);
    }

    /** As {@link #ask(String, Supplier)}, where the first response is part of a request about several topics. */
    <T> T ask(String topic, Supplier<T> first, Supplier<T> again) {
        for (Supplier<T> request = first; ; request = again) {
            try {
                return request.get();
            } catch (UnknownTopicOrPartitionException unknown) {
                if (!isNew(topic)) {
                    throw unknown;
                }
                Pause.forMs(RETRY_MS);
            }
        }
    }

    /** Returns true, after a backoff, if a request has failed for an unknown topic and one of its topics is new. */
    boolean awaitRetry(KafkaFuture<?> response, Collection<String> topics) {
        if (!response.isCompletedExceptionally() || topics.stream().noneMatch(this::isNew)) {
            return false;
        }
        boolean isUnknown = response.toCompletionStage()
                .handle((_, failure) -> KafkaFailures.of(failure) instanceof UnknownTopicOrPartitionException)
                .toCompletableFuture()
                .join();
        if (isUnknown) {
            Pause.forMs(RETRY_MS);
        }
        return isUnknown;
    }

    private boolean isNew(String topic) {
        Long created = createdNanos.get(topic);
        return created != null && clock.nanoTime() - created <= PROPAGATION_LIMIT.toNanos();
    }
}
