package io.streamwright.testing;

import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.client.OffsetQuery;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/** Injects faults into topic and offset requests. */
final class FaultyTopics extends ForwardingTopics {
    private final Faults faults;

    FaultyTopics(LogAdmin topics, Faults faults) {
        super(topics);
        this.faults = faults;
    }

    @Override
    public Set<String> names() {
        return faults.get(Invocation.of(LogCall.TOPIC_NAMES), topics::names);
    }

    @Override
    public Optional<TopicSpec> describe(String topic) {
        return faults.get(Invocation.onTopics(LogCall.DESCRIBE_TOPIC, List.of(topic)), () -> topics.describe(topic));
    }

    @Override
    public void create(TopicSpec spec) {
        faults.run(Invocation.onTopics(LogCall.CREATE_TOPIC, List.of(spec.name())), () -> topics.create(spec));
    }

    @Override
    public Map<TopicPartition, Long> startOffsets(Collection<TopicPartition> partitions) {
        return faults.get(
                Invocation.onPartitions(LogCall.START_OFFSETS, partitions), () -> topics.startOffsets(partitions));
    }

    @Override
    public Map<TopicPartition, Long> stableOffsets(Collection<TopicPartition> partitions) {
        return faults.get(
                Invocation.onPartitions(LogCall.STABLE_OFFSETS, partitions), () -> topics.stableOffsets(partitions));
    }

    @Override
    public Map<TopicPartition, Long> endOffsets(Collection<TopicPartition> partitions) {
        return faults.get(
                Invocation.onPartitions(LogCall.STABLE_OFFSETS, partitions), () -> topics.endOffsets(partitions));
    }

    @Override
    public Map<TopicPartition, CompletableFuture<Long>> requestOffsets(
            Collection<TopicPartition> partitions, OffsetQuery query) {
        if (query.kind() == OffsetQuery.Kind.TIMESTAMP) {
            return topics.requestOffsets(partitions, query);
        }
        LogCall call = query.kind() == OffsetQuery.Kind.START ? LogCall.START_OFFSETS : LogCall.STABLE_OFFSETS;
        return faults.get(Invocation.onPartitions(call, partitions), () -> topics.requestOffsets(partitions, query));
    }

    @Override
    public Map<TopicPartition, OffsetAndMetadata> committedOffsets(
            String groupId, Collection<TopicPartition> partitions) {
        return faults.get(
                Invocation.onPartitions(LogCall.COMMITTED_OFFSETS, partitions),
                () -> topics.committedOffsets(groupId, partitions));
    }

    @Override
    public void deleteRecordsBefore(Map<TopicPartition, Long> offsets) {
        faults.run(
                Invocation.onPartitions(LogCall.DELETE_RECORDS, offsets.keySet()),
                () -> topics.deleteRecordsBefore(offsets));
    }
}
