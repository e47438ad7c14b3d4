package io.streamwright.log.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.DefaultKafkaClientSupplier;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProviders;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.CreateTopicsResult;
import org.apache.kafka.clients.admin.DescribeConfigsOptions;
import org.apache.kafka.clients.admin.DescribeConfigsResult;
import org.apache.kafka.clients.admin.DescribeTopicsOptions;
import org.apache.kafka.clients.admin.DescribeTopicsResult;
import org.apache.kafka.clients.admin.ForwardingAdmin;
import org.apache.kafka.clients.admin.ListOffsetsOptions;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicCollection;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.TopicExistsException;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.internals.KafkaFutureImpl;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("broker")
final class NewTopicsTest {
    private static final TopicSpec TOPIC = new TopicSpec("new-topic", 2, Map.of("retention.ms", "-1"));
    private static final TopicPartition PARTITION = new TopicPartition(TOPIC.name(), 0);

    @Test
    void brokerHasNotLearnedOfACreatedTopic_topicIsStillFound() {
        var clients = new DefaultKafkaClientSupplier() {
            @Override
            public Admin getAdmin(Map<String, Object> config) {
                return new LaggingAdmin(config);
            }
        };
        try (EngineLog log =
                LogProviders.open(KafkaBroker.shared().address(), Map.of("default.client.supplier", clients))) {
            log.topics().create(TOPIC);

            assertThat(log.topics().describe(TOPIC.name())).contains(TOPIC);
            assertThat(log.topics().partitionCounts(Set.of(TOPIC.name()))).containsEntry(TOPIC.name(), 2);
            assertThat(log.topics().mayReadAndWrite(TOPIC.name())).isTrue();
            assertThat(log.topics().endOffsets(Set.of(PARTITION))).containsEntry(PARTITION, 0L);

            log.topics().delete(TOPIC.name());
            assertThat(log.topics().describe(TOPIC.name())).isEmpty();
        }
    }

    @Test
    void severalTopicsAreCreated_oneRequestAndFailuresByTopic() {
        var requests = new AtomicInteger();
        var clients = new DefaultKafkaClientSupplier() {
            @Override
            public Admin getAdmin(Map<String, Object> config) {
                return new ForwardingAdmin(config) {
                    @Override
                    public CreateTopicsResult createTopics(Collection<NewTopic> topics, CreateTopicsOptions options) {
                        requests.incrementAndGet();
                        return super.createTopics(topics, options);
                    }
                };
            }
        };
        try (EngineLog log =
                LogProviders.open(KafkaBroker.shared().address(), Map.of("default.client.supplier", clients))) {
            log.topics().create(new TopicSpec("bulk-old", 1, Map.of()));

            var failures = log.topics()
                    .createAll(List.of(
                            new TopicSpec("bulk-old", 4, Map.of()),
                            new TopicSpec("bulk-invalid", 1, Map.of("retention.ms", "long")),
                            new TopicSpec("bulk-a", 2, Map.of()),
                            new TopicSpec("bulk-b", 3, Map.of())));

            assertThat(requests).hasValue(2);
            assertThat(failures).containsOnlyKeys("bulk-old", "bulk-invalid");
            assertThat(failures.get("bulk-old")).isInstanceOf(TopicExistsException.class);
            assertThat(log.topics().partitionCounts(Set.of("bulk-old", "bulk-invalid", "bulk-a", "bulk-b")))
                    .isEqualTo(Map.of("bulk-old", 1, "bulk-a", 2, "bulk-b", 3));
        }
    }

    /** Answers every other request like a broker that does not know the topic yet. */
    private static final class LaggingAdmin extends ForwardingAdmin {
        private final AtomicInteger requests = new AtomicInteger();

        LaggingAdmin(Map<String, Object> config) {
            super(config);
        }

        @Override
        public DescribeTopicsResult describeTopics(TopicCollection topics, DescribeTopicsOptions options) {
            return lags()
                    ? new DescribeTopicsResult(null, Map.of(TOPIC.name(), unknown())) {}
                    : super.describeTopics(topics, options);
        }

        @Override
        public DescribeConfigsResult describeConfigs(
                Collection<ConfigResource> topics, DescribeConfigsOptions options) {
            return lags()
                    ? new DescribeConfigsResult(Map.of(topics.iterator().next(), unknown())) {}
                    : super.describeConfigs(topics, options);
        }

        @Override
        public ListOffsetsResult listOffsets(Map<TopicPartition, OffsetSpec> asked, ListOffsetsOptions options) {
            return lags() ? new ListOffsetsResult(Map.of(PARTITION, unknown())) : super.listOffsets(asked, options);
        }

        private boolean lags() {
            return requests.getAndIncrement() % 2 == 0;
        }

        private static <T> KafkaFuture<T> unknown() {
            var response = new KafkaFutureImpl<T>();
            response.completeExceptionally(new UnknownTopicOrPartitionException("not yet"));
            return response;
        }
    }
}
