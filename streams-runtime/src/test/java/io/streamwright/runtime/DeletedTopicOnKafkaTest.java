package io.streamwright.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.StreamsBuilder;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.kstream.KStream;
import io.streamwright.log.LogRecord;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.client.TransactionalWriter;
import io.streamwright.log.client.WriterOptions;
import io.streamwright.testing.LongRuns;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.UnknownTopicOrPartitionException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A topic is deleted under a running application, on brokers that create the topics for which a producer asks. */
@Tag("broker")
final class DeletedTopicOnKafkaTest {
    private final String id = "retiring-" + UUID.randomUUID();
    private final String kept = id + "-in-kept";
    private final String retired = id + "-in-retired";
    private final String out = id + "-out";
    private final StreamsBuilder builder = new StreamsBuilder();
    private AppHarness harness;

    @BeforeEach
    void open(@TempDir Path directory) {
        harness = new AppHarness(
                directory, LogProviders.installed(), KafkaBroker.shared().address());
        harness.createTopic(kept, 2);
        harness.createTopic(retired, 2);
        harness.createTopic(out, 4);
    }

    @AfterEach
    void close() {
        harness.close();
    }

    @Test
    void inputOfAPattern_staysDeleted_andTheOtherGoesOn() {
        count(builder.stream(Pattern.compile(id + "-in-.*")));

        assertThat(runAndRetire("instance")).containsExactly("1", "2", "3");
    }

    @ParameterizedTest
    @ValueSource(strings = {"instance", "task"})
    @LongRuns.Only
    void inputOfAList_staysDeleted_andTheOtherGoesOn(String scope) {
        count(builder.stream(List.of(kept, retired)));

        assertThat(runAndRetire(scope)).containsExactly("1", "2", "3");
    }

    @Test
    @LongRuns.Only
    void mergedInputOfAStore_staysDeleted_andTheOtherGoesOn() {
        count(builder.<String, String>stream(kept).merge(builder.stream(retired)));

        assertThat(runAndRetire("instance")).containsExactly("1", "2", "3");
    }

    @Test
    @LongRuns.Only
    void mergedInputBeforeARepartition_staysDeleted_andTheOtherGoesOn() {
        count(builder.<String, String>stream(kept)
                .merge(builder.stream(retired))
                .selectKey((key, value) -> "all"));

        assertThat(runAndRetire("instance")).containsExactly("1", "2", "3");
    }

    @Test
    @LongRuns.Only
    void inputWithTheMostPartitions_staysDeleted_andTheOtherGoesOn() {
        harness.log().topics().growTo(retired, 5);
        count(builder.<String, String>stream(Pattern.compile(id + "-in-.*")).selectKey((key, value) -> "all"));

        assertThat(runAndRetire("instance")).containsExactly("1", "2", "3");
    }

    @Test
    @LongRuns.Only
    void inputOfAStoreReturnsWithFewerPartitions_isRefused() {
        count(builder.stream(List.of(kept, retired)));
        try (StreamsApp app =
                harness.app(builder.build(), harness.settings("application.id", id, "metadata.max.age.ms", "1000"))) {
            app.start();
            writeAndAwait(retired, 1);
            harness.log().topics().delete(retired);
            writeAndAwait(kept, 2);

            harness.createTopic(retired, 1);

            await().atMost(AppHarness.LONG).until(() -> app.failure().isPresent());
            assertThat(app.failure().orElseThrow()).hasStackTraceContaining("went from 2 to 1 partitions");
        }
    }

    private void count(KStream<String, String> input) {
        input.groupByKey()
                .count()
                .toStream()
                .mapValues(count -> count.toString())
                .to(out);
    }

    /** Neither the age of the metadata nor the transaction's timeout passes within the test's limit. */
    private List<String> runAndRetire(String scope) {
        Properties settings = harness.settings("application.id", id, "transaction.scope", scope);
        settings.put("metadata.max.age.ms", "300000");
        settings.put("producer.transaction.timeout.ms", "60000");
        try (StreamsApp app = harness.app(builder.build(), settings)) {
            app.start();
            writeAndAwait(retired, 1);
            writeAndAwait(kept, 2);

            harness.log().topics().delete(retired);
            writeAndAwait(kept, 3);

            assertThat(app.failure()).isEmpty();
        }
        assertThat(harness.log().topics().names()).doesNotContain(retired);
        return harness.read(out, new StringDeserializer()).stream()
                .map(ConsumerRecord::value)
                .toList();
    }

    private void writeAndAwait(String input, int results) {
        harness.write(input, "key", "value");
        await().atMost(AppHarness.LONG).until(() -> harness.read(out).size() >= results);
    }

    @Test
    void producerThatHasCommittedOffsets_doesNotCreateTheirTopic() {
        try (EngineLog log = LogProviders.open(harness.address(), Map.of("metadata.max.age.ms", "50"));
                GroupMembership member = log.join(id);
                TransactionalWriter writer = log.openWriter(new WriterOptions(id, AppHarness.LONG, AppHarness.LONG))) {
            Map<TopicPartition, OffsetAndMetadata> offsets =
                    Map.of(new TopicPartition(retired, 0), new OffsetAndMetadata(7));
            writer.begin();
            writer.append(new TopicPartition(out, 0), 0, null, null, LogRecord.NO_HEADERS);
            writer.addOffsets(offsets, member);
            assertThat(writer.commit()).succeedsWithin(AppHarness.LONG);
            assertThat(log.topics().committedOffsets(id, offsets.keySet())).isEqualTo(offsets);

            try (Admin admin = Admin.create(Map.of("bootstrap.servers", harness.address()))) {
                Uuid before = log.topics().topicIds(Set.of(out)).get(out);
                assertThat(admin.deleteTopics(Set.of(retired, out)).all()).succeedsWithin(AppHarness.LONG);
                // The return of its output shows that the producer has asked for its topics.
                await().atMost(AppHarness.LONG)
                        .ignoreException(UnknownTopicOrPartitionException.class)
                        .until(() -> !log.topics().topicIds(Set.of(out)).containsValue(before));
            }

            assertThat(log.topics().names()).doesNotContain(retired);
        }
    }

    @Test
    @LongRuns.Only
    void outputThatTheBrokersCreateAgainWithFewerPartitions_getsAllLaterRecords() {
        builder.stream(kept).to(out);
        try (StreamsApp app = harness.app(builder.build(), harness.settings("application.id", id));
                Admin admin = Admin.create(Map.of("bootstrap.servers", harness.address()))) {
            app.start();
            writeAndAwait(kept, 1);

            assertThat(admin.deleteTopics(Set.of(out)).all()).succeedsWithin(AppHarness.LONG);
            await().atMost(AppHarness.LONG)
                    .until(() ->
                            harness.log().topics().partitionCounts(Set.of(out)).containsValue(1));
            harness.write(kept, "a", "1", "b", "1", "c", "1", "d", "1", "key", "1");

            await().atMost(AppHarness.LONG).until(() -> harness.read(out).size() == 5);
        }
    }
}
