package io.streamwright.task.sink;

import com.google.common.collect.Maps;
import io.streamwright.log.client.OffsetQuery;
import io.streamwright.log.client.PartitionLookups;
import io.streamwright.topology.SinkTopic;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Looks up the ends of the topics that must be written before a {@link SinkTopic}. They get no more records, so one
 * result serves all tasks of an instance. Thread-safe.
 */
final class EarlierTopics {
    private final List<String> topics;
    private @Nullable CompletableFuture<Map<TopicPartition, Long>> lookup;

    EarlierTopics(SinkTopic topic, String fullName) {
        this.topics = topic.after().stream()
                .map(sink -> topic.ownTopicOf(sink, fullName))
                .toList();
    }

    /** Returns the end offsets of the partitions that ever had a record. */
    synchronized CompletableFuture<Map<TopicPartition, Long>> endOffsets(PartitionLookups lookups) {
        if (lookup == null || lookup.isCompletedExceptionally()) {
            lookup = CompletableFuture.completedFuture(new HashMap<>());
            for (String topic : topics) {
                lookup = lookup.thenCombine(endOffsets(lookups, topic), (all, more) -> {
                    all.putAll(Maps.filterValues(more, offset -> offset > 0));
                    return all;
                });
            }
        }
        return lookup;
    }

    private static CompletableFuture<Map<TopicPartition, Long>> endOffsets(PartitionLookups lookups, String topic) {
        return lookups.partitionCount(topic)
                .thenCompose(count -> lookups.offsets(
                        IntStream.range(0, count)
                                .mapToObj(partition -> new TopicPartition(topic, partition))
                                .toList(),
                        OffsetQuery.END));
    }
}
