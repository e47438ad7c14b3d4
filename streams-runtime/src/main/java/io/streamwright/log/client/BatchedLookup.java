package io.streamwright.log.client;

import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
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
 * <p>A lookup never joins a request that was already started, so its result is not older than the call. Occupies at
 * most one thread of the executor. Thread-safe: one lock, which is not held during requests.
 */
final class BatchedLookup<V> {
    private final Executor calls;
    private final Function<Set<TopicPartition>, Map<TopicPartition, CompletableFuture<V>>> request;
    private final Map<String, Map<TopicPartition, CompletableFuture<V>>> waitingByTopic = new LinkedHashMap<>();
    private boolean sending;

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
        if (enqueue(partitions, results)) {
            try {
                calls.execute(() -> drain(request));
            } catch (RejectedExecutionException closed) {
                drain(batch -> {
                    throw closed;
                });
            }
        }
        return PartitionLookups.all(results);
    }

    /** Returns whether the caller must start to send. */
    private synchronized boolean enqueue(
            Collection<TopicPartition> partitions, Map<TopicPartition, CompletableFuture<V>> results) {
        for (TopicPartition partition : partitions) {
            results.put(
                    partition,
                    waitingByTopic
                            .computeIfAbsent(partition.topic(), topic -> new HashMap<>())
                            .computeIfAbsent(partition, any -> new CompletableFuture<>()));
        }
        boolean starts = !sending && !partitions.isEmpty();
        sending |= starts;
        return starts;
    }

    private void drain(Function<Set<TopicPartition>, Map<TopicPartition, CompletableFuture<V>>> sender) {
        for (var batch = nextBatch(); !batch.isEmpty(); batch = nextBatch()) {
            try {
                forward(sender.apply(Set.copyOf(batch.keySet())), batch);
            } catch (RuntimeException | Error failure) {
                batch.values().forEach(result -> result.completeExceptionally(failure));
            }
        }
    }

    private synchronized Map<TopicPartition, CompletableFuture<V>> nextBatch() {
        var topics = waitingByTopic.values().iterator();
        sending = topics.hasNext();
        if (!sending) {
            return Map.of();
        }
        Map<TopicPartition, CompletableFuture<V>> batch = topics.next();
        topics.remove();
        return batch;
    }

    private void forward(
            Map<TopicPartition, CompletableFuture<V>> responses, Map<TopicPartition, CompletableFuture<V>> batch) {
        batch.forEach((partition, result) -> {
            CompletableFuture<V> response = responses.get(partition);
            if (response == null) {
                throw new IllegalStateException("the log returned no result for " + partition);
            }
            var unused = response.handle((value, failure) ->
                    failure == null ? result.complete(value) : result.completeExceptionally(failure));
        });
    }
}
