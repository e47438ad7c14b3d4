package io.streamwright.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.StreamsBuilder;
import io.streamwright.log.client.EngineLog;
import io.streamwright.runtime.StreamsApp;
import java.time.Duration;
import java.util.HashSet;
import java.util.Properties;
import java.util.Set;
import java.util.function.BiConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.streams.CloseOptions;
import org.apache.kafka.streams.KafkaStreams;

/**
 * An application that runs on either library with the same settings.
 *
 * @param log reports its progress
 * @param topics the prefix of its topic names
 * @param inputs its input topics, without the prefix
 * @param before the topology for Kafka Streams
 * @param after the topology for this library
 */
record MovingApp(
        EngineLog log,
        Properties settings,
        String topics,
        Set<String> inputs,
        BiConsumer<org.apache.kafka.streams.StreamsBuilder, String> before,
        BiConsumer<StreamsBuilder, String> after) {
    static final Duration LONG = Duration.ofSeconds(60);

    /** Starts it on Kafka Streams. */
    KafkaStreams startBefore(String guarantee) {
        org.apache.kafka.streams.StreamsBuilder builder = new org.apache.kafka.streams.StreamsBuilder();
        before.accept(builder, topics);
        Properties all = new Properties();
        all.putAll(settings);
        all.put("processing.guarantee", guarantee);
        KafkaStreams streams = new KafkaStreams(builder.build(), all);
        streams.start();
        return streams;
    }

    /** Runs it on Kafka Streams until everything is processed and committed; it leaves its group. */
    void runBefore(String guarantee) {
        try (KafkaStreams streams = startBefore(guarantee)) {
            awaitCommitted();
            assertThat(streams.close(
                            CloseOptions.groupMembershipOperation(CloseOptions.GroupMembershipOperation.LEAVE_GROUP)
                                    .withTimeout(LONG)))
                    .isTrue();
        }
    }

    /** Waits until the input, the repartition topics and those of foreign-key joins are consumed. */
    void awaitCommitted() {
        String id = settings.getProperty("application.id");
        await().atMost(LONG)
                .ignoreExceptionsInstanceOf(RetriableException.class)
                .untilAsserted(() -> {
                    Set<TopicPartition> partitions = new HashSet<>();
                    log.topics().names().stream()
                            .filter(name -> isInput(name)
                                    || (name.startsWith(id + "-") && name.matches(".*-(repartition|topic)")))
                            .forEach(name -> {
                                int count = log.topics()
                                        .describe(name)
                                        .orElseThrow()
                                        .partitions();
                                for (int partition = 0; partition < count; partition++) {
                                    partitions.add(new TopicPartition(name, partition));
                                }
                            });
                    // In this order, the end offsets cover the output of what was committed.
                    var committed = log.topics().committedOffsets(id, partitions);
                    var ends = log.topics().stableOffsets(partitions);
                    assertThat(partitions).allSatisfy(partition -> {
                        long end = ends.get(partition);
                        long offset = committed.containsKey(partition)
                                ? committed.get(partition).offset()
                                : 0;
                        assertThat(offset).as("%s", partition).isEqualTo(end);
                    });
                });
    }

    private boolean isInput(String topic) {
        return topic.startsWith(topics) && inputs.contains(topic.substring(topics.length()));
    }

    /** Runs it on this library until everything is processed and committed. */
    void runAfter() throws InterruptedException {
        StreamsBuilder builder = new StreamsBuilder();
        after.accept(builder, topics);
        try (StreamsApp app = new StreamsApp(builder.build(), settings)) {
            app.start();
            assertThat(app.awaitCaughtUp(LONG)).isTrue();
        }
    }
}
