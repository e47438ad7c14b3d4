package io.streamwright.log.kafka.faults;

import static org.awaitility.Awaitility.await;

import com.google.common.util.concurrent.Futures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/** Reads what an application has committed, with Kafka's own clients and without faults. Thread-safe. */
record CommittedRecords(FaultyCluster cluster) {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    /** Returns the committed records of a topic, once the transactions that are open now have ended. */
    List<ConsumerRecord<String, String>> of(String topic) {
        Map<TopicPartition, Long> ends = endOffsets(topic);
        Map<String, Object> settings = cluster.directSettings();
        settings.putAll(
                Map.of("isolation.level", "read_committed", "auto.offset.reset", "earliest", "fetch.max.wait.ms", 20));
        List<ConsumerRecord<String, String>> records = new ArrayList<>();
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            consumer.assign(ends.keySet());
            await("the end of " + topic)
                    .dontCatchUncaughtExceptions()
                    .pollInSameThread()
                    .pollInterval(Duration.ofMillis(1))
                    .atMost(LIMIT)
                    .until(() -> {
                        consumer.poll(Duration.ofMillis(20)).forEach(records::add);
                        return ends.entrySet().stream()
                                .allMatch(end -> consumer.position(end.getKey()) >= end.getValue());
                    });
        }
        return records;
    }

    /** Returns the high watermarks of a topic. */
    Map<TopicPartition, Long> endOffsets(String topic) {
        Map<TopicPartition, OffsetSpec> partitions = Futures.getUnchecked(
                        cluster.admin().describeTopics(Set.of(topic)).allTopicNames())
                .get(topic)
                .partitions()
                .stream()
                .collect(Collectors.toMap(
                        info -> new TopicPartition(topic, info.partition()), any -> OffsetSpec.latest()));
        Map<TopicPartition, ListOffsetsResultInfo> listed =
                Futures.getUnchecked(cluster.admin().listOffsets(partitions).all());
        return listed.entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, entry -> entry.getValue().offset()));
    }

    /** Returns a group's offsets in some topics as a task reads them, once no transaction on them is pending. */
    Map<TopicPartition, Long> stableOffsetsOf(String group, List<String> topics) {
        Map<String, Object> settings = cluster.directSettings();
        settings.put("group.id", group);
        Set<TopicPartition> partitions = topics.stream()
                .flatMap(topic -> endOffsets(topic).keySet().stream())
                .collect(Collectors.toSet());
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            return numbersOf(consumer.committed(partitions, LIMIT));
        }
    }

    /** Returns the committed offsets of a group, which can lack the latest commit. */
    Map<TopicPartition, Long> offsetsOf(String group) {
        return numbersOf(Futures.getUnchecked(
                cluster.admin().listConsumerGroupOffsets(group).partitionsToOffsetAndMetadata()));
    }

    private static Map<TopicPartition, Long> numbersOf(Map<TopicPartition, OffsetAndMetadata> offsets) {
        return offsets.entrySet().stream()
                .filter(entry -> entry.getValue() != null)
                .collect(Collectors.toMap(
                        Map.Entry::getKey, entry -> entry.getValue().offset()));
    }
}
