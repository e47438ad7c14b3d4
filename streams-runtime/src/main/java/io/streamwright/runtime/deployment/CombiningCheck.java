package io.streamwright.runtime.deployment;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Maps;
import io.streamwright.assign.TaskLayout;
import io.streamwright.log.LogClient;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.CommittedScan;
import io.streamwright.task.input.CommittedTime;
import io.streamwright.topology.RepartitionTopic;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Checks that a repartition topic can be abandoned when its aggregation starts or stops combining. It must have no unread
 * records. And no operator may still wait for older ones: its time is committed with the topic's offsets, and without
 * those it continues from its newest record.
 */
record CombiningCheck(LogClient log, TaskLayout layout, String applicationId) {
    /**
     * Checks a topic that the topology does not use. It is checked only until its successor has run, because its offsets
     * expire afterwards.
     *
     * @param before the stores of the previous deployment
     */
    void verify(String former, Set<String> existing, Map<String, StoreRecord> before, DeploymentReport report) {
        for (TopicSpec successor : layout.internalTopics()) {
            String name = successor.name();
            boolean replaces = RepartitionTopic.combined(former).equals(name)
                    || RepartitionTopic.combined(name).equals(former);
            if (!replaces
                    || (existing.contains(name)
                            && before.values().stream()
                                    .noneMatch(store -> store.inputs().containsKey(former)))) {
                continue;
            }
            Map<TopicPartition, OffsetAndMetadata> committed = Maps.filterKeys(
                    log.topics().lastCommittedOffsets(applicationId),
                    partition -> partition.topic().equals(former));
            if (hasUnreadRecords(former, committed)) {
                report.replacedTooEarly(former, name, "it has unread records or an open transaction");
            } else if (committed.values().stream().anyMatch(offset -> waitsForOlderRecords(offset, before.keySet()))) {
                report.replacedTooEarly(former, name, "event time behind it still waits for older records");
            }
        }
    }

    private static boolean waitsForOlderRecords(OffsetAndMetadata committed, Set<String> stores) {
        CommittedTime time = CommittedTime.decode(committed.metadata());
        return stores.stream()
                .anyMatch(store -> time.saved().get("clock/" + store, Long.MAX_VALUE) < time.partitionTime());
    }

    private boolean hasUnreadRecords(String topic, Map<TopicPartition, OffsetAndMetadata> committed) {
        int count = log.topics().partitionCounts(Set.of(topic)).getOrDefault(topic, 0);
        Set<TopicPartition> partitions = IntStream.range(0, count)
                .mapToObj(partition -> new TopicPartition(topic, partition))
                .collect(Collectors.toSet());
        Map<TopicPartition, Long> stable = log.topics().stableOffsets(partitions);
        // Committed records can lie behind a transaction that is still open.
        return !stable.equals(log.topics().endOffsets(partitions))
                || partitions.stream().anyMatch(partition -> {
                    OffsetAndMetadata read = committed.get(partition);
                    long endOffset = requireNonNull(stable.get(partition));
                    return !CommittedScan.scan(
                            log, partition, read == null ? 0 : read.offset(), endOffset, record -> false);
                });
    }
}
