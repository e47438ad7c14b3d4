package io.streamwright.task.graph;

import io.streamwright.log.client.KeyPartitioner;
import io.streamwright.processor.StreamPartitioner;
import io.streamwright.topology.PartitionKeySerializer;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.jspecify.annotations.Nullable;

/** Partitions by the part of the key that its serializer selects. Uses default partitioning if there is none. */
record PartKeyPartitioner(PartitionKeySerializer serializer)
        implements StreamPartitioner<@Nullable Object, @Nullable Object> {

    @Deprecated
    @Override
    public Optional<Set<Integer>> partitions(
            String topic, @Nullable Object key, @Nullable Object value, int numPartitions) {
        return partitions(topic, key, value, new RecordHeaders(), numPartitions);
    }

    @Override
    public Optional<Set<Integer>> partitions(
            String topic, @Nullable Object key, @Nullable Object value, Headers headers, int numPartitions) {
        byte[] part = key == null ? null : serializer.partitionKey(topic, headers, key);
        return part == null ? Optional.empty() : Optional.of(Set.of(KeyPartitioner.partition(part, numPartitions)));
    }
}
