package io.streamwright.log.client;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Maps;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.Test;

final class BatchedLookupTest {
    private final Queue<Runnable> senders = new ArrayDeque<>();
    private final List<Set<TopicPartition>> requests = new ArrayList<>();
    private final Queue<Runnable> duringRequests = new ArrayDeque<>();
    private final BatchedLookup<Integer> lookup = new BatchedLookup<>(senders::add, partitions -> {
        requests.add(partitions);
        if (!duringRequests.isEmpty()) {
            duringRequests.remove().run();
        }
        return Maps.toMap(partitions, partition -> CompletableFuture.completedFuture(partition.partition()));
    });

    @Test
    void manyTopics_areLookedUpByAFewSenders() {
        var results = IntStream.range(0, 10)
                .mapToObj(topic -> lookup.get(Set.of(new TopicPartition("topic-" + topic, 0))))
                .toList();

        assertThat(senders).hasSize(4);
        senders.forEach(Runnable::run);
        assertThat(results).allMatch(CompletableFuture::isDone);
        assertThat(requests).hasSize(10);
    }

    @Test
    void lookupsDuringTheRequestOfTheirTopic_shareTheNextRequest() {
        List<TopicPartition> partitions = IntStream.range(0, 3)
                .mapToObj(number -> new TopicPartition("topic", number))
                .toList();
        List<CompletableFuture<Map<TopicPartition, Integer>>> results = new ArrayList<>();
        duringRequests.add(() -> partitions.subList(1, 3).forEach(later -> results.add(lookup.get(Set.of(later)))));
        results.add(lookup.get(Set.of(partitions.get(0))));

        senders.remove().run();

        assertThat(senders).isEmpty();
        assertThat(requests).containsExactly(Set.of(partitions.get(0)), Set.copyOf(partitions.subList(1, 3)));
        assertThat(results).hasSize(3).allMatch(CompletableFuture::isDone);
    }
}
