package io.streamwright.log.client;

import com.google.common.collect.Sets;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import org.apache.kafka.common.TopicPartition;

/**
 * Merges the lookups that arrive while a request is being sent into the next request. Each topic has requests of its
 * own, because a missing topic or ACL fails a whole request.
 *
 * <p>A lookup never joins a request that was already started, so its result is not older than the call. A few topics
 * are looked up at once, each on a thread of the executor. Thread-safe: one lock, which is not held during requests.
 */
final class BatchedLookup<V> {
    private static final int MAX_SENDERS = 4;

    private final Executor calls;
    private final Function<Set<TopicPartition>, Map<TopicPartition, CompletableFuture<V>>> request;
    private final Map<String, Map<TopicPartition, CompletableFuture<V>>> waitingByTopic = new LinkedHashMap<>();
    private final Set<String> inFlight = new HashSet<>();
    private int senders;

    /**
     * Creates a lookup with nothing to send.
     *
     * @param request requests a value for each of some partitions of one topic; may block and throw
     */
    BatchedLookup(Executor calls, Function<Set<TopicPartition>, Map<TopicPartition, CompletableFuture<V>>> request) {
        this.calls = calls;
        this.request = request;
    }

    /** Returns the values of the partitions; complete on return if the executor uses the calling thread. */
    CompletableFuture<Map<TopicPartition, V>> get(Collection<TopicPartition> partitions) {
        Map<TopicPartition, CompletableFuture<V>> results = new HashMap<>();
        for (int starts = enqueue(partitions, results); starts > 0; starts--) {
            try {
                calls.execute(() -> drain(request));
            } catch (RejectedExecutionException closed) {
                drain(_ -> {
                    throw closed;
                });
            }
        }
        return PartitionLookups.all(results);
    }

    /** Returns how many senders the caller must start. */
    private synchronized int enqueue(
            Collection<TopicPartition> partitions, Map<TopicPartition, CompletableFuture<V>> results) {
        int sendableBefore = sendable().size();
        for (TopicPartition partition : partitions) {
            results.put(
                    partition,
                    waitingByTopic
                            .computeIfAbsent(partition.topic(), _ -> new HashMap<>())
                            .computeIfAbsent(partition, _ -> new CompletableFuture<>()));
        }
        int starts = Math.min(sendable().size() - sendableBefore, MAX_SENDERS - senders);
        senders += starts;
        return starts;
    }

    /** A topic has one request at a time, so that its further lookups gather. */
    private Set<String> sendable() {
        return Sets.difference(waitingByTopic.keySet(), inFlight);
    }

    private void drain(Function<Set<TopicPartition>, Map<TopicPartition, CompletableFuture<V>>> sender) {
        for (var batch = nextBatch(Map.of()); !batch.isEmpty(); batch = nextBatch(batch)) {
            try {
                forward(sender.apply(Set.copyOf(batch.keySet())), batch);
            } catch (RuntimeException | Error failure) {
                batch.values().forEach(result -> result.completeExceptionally(failure));
            }
        }
    }

    /** Returns a sender's next batch. An empty one ends the sender. */
    private synchronized Map<TopicPartition, CompletableFuture<V>> nextBatch(Map<TopicPartition, ?> sent) {
        sent.keySet().forEach(partition -> inFlight.remove(partition.topic()));
        Optional<String> topic = sendable().stream().findFirst();
        if (topic.isEmpty()) {
            senders--;
            return Map.of();
        }
        inFlight.add(topic.get());
        return Objects.requireNonNull(waitingByTopic.remove(topic.get()));
    }

    private void forward(
            Map<TopicPartition, CompletableFuture<V>> responses, Map<TopicPartition, CompletableFuture<V>> batch) {
        batch.forEach((partition, result) -> {
            CompletableFuture<V> response = responses.get(partition);
            if (response == null) {
                throw new IllegalStateException("the log returned no result for " + partition);
            }
            var _ = response.handle((value, failure) ->
                    failure == null ? result.complete(value) : result.completeExceptionally(failure));
        });
    }
}
