package io.streamwright.runtime;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.reflect.Reflection;
import io.streamwright.DefaultKafkaClientSupplier;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.kstream.Materialized;
import io.streamwright.log.client.KeyPartitioner;
import io.streamwright.log.client.LogProviders;
import io.streamwright.state.Stores;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListOffsetsResult;
import org.apache.kafka.clients.admin.ListOffsetsResult.ListOffsetsResultInfo;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.internals.KafkaFutureImpl;
import org.apache.kafka.common.utils.Time;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** One worker runs two tasks. The admin client withholds responses that only the second task needs. */
@Tag("broker")
final class SilentLookupsOnKafkaTest extends RestoreFixture {
    private final String output = id + "-out";
    private final String chosen = id + "-chosen";
    private final CompletableFuture<Void> counts = new CompletableFuture<>();
    private final CompletableFuture<Void> settings = new CompletableFuture<>();
    private final CompletableFuture<Void> changelogOffsets = new CompletableFuture<>();
    private final AtomicInteger withheld = new AtomicInteger();

    @BeforeEach
    void createTopics() {
        harness = new AppHarness(
                directory, LogProviders.installed(), KafkaBroker.shared().address());
        harness.createTopic(input, 2);
        harness.createTopic(output, 1);
    }

    @AfterEach
    void respond() {
        List.of(counts, settings, changelogOffsets).forEach(response -> response.complete(null));
    }

    @Test
    void topicChosenAtRunTimeIsNotDescribed_delaysOnlyItsTask() {
        harness.createTopic(chosen, 1);
        var seenByOther = new AtomicInteger();
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream(input)
                .peek((key, value) -> seenByOther.addAndGet(value.equals("0") ? 1 : 0))
                .to((key, value, context) -> value.equals("0") ? output : chosen);

        try (StreamsApp app = withSilentLookups(builder.build())) {
            app.start();
            writeTo(1);
            int requests = 0;
            for (CompletableFuture<Void> response : List.of(counts, settings)) {
                int expected = ++requests;
                await().atMost(AppHarness.LONG).until(() -> withheld.get() == expected);
                writeTo(0);
                awaitRecords(output, expected);
                assertThat(withheld).hasValue(expected);
                response.complete(null);
            }
            awaitRecords(chosen, 1);
        }

        assertThat(harness.read(chosen)).hasSize(1);
        assertThat(seenByOther).hasValue(2);
    }

    @Test
    @Timeout(60)
    void changelogOfATaskWithoutOffsetsIsSilent_theOtherStarts_andItIsCheckedLater() throws Exception {
        StreamsBuilder builder = new StreamsBuilder();
        builder.<String, String>stream(input)
                .groupByKey()
                .reduce((before, next) -> next, Materialized.as(Stores.inMemoryKeyValueStore(STORE)))
                .toStream()
                .to(output);
        writeTo(1);
        run(builder.build(), "old");
        try (Admin admin = admin()) {
            admin.deleteConsumerGroups(Set.of(id)).all().get();
        }
        writeTo(0);

        try (StreamsApp app = withSilentLookups(builder.build())) {
            app.start();
            awaitRecords(output, 2);
            changelogOffsets.complete(null);

            await().atMost(AppHarness.LONG).until(() -> app.state() == StreamsApp.State.ERROR);
            assertThat(app.failure().orElseThrow()).hasStackTraceContaining("has written " + changelog.topic() + "-1");
        }
        assertThat(harness.read(output)).hasSize(2);
    }

    private void writeTo(int partition) {
        String text = Integer.toString(partition);
        assertThat(KeyPartitioner.partition(text.getBytes(UTF_8), 2)).isEqualTo(partition);
        harness.write(input, text, text);
    }

    private void awaitRecords(String topic, int count) {
        await().atMost(AppHarness.LONG).until(() -> harness.read(topic).size() == count);
    }

    private StreamsApp withSilentLookups(Topology topology) {
        var clients = new DefaultKafkaClientSupplier() {
            @Override
            public Admin getAdmin(Map<String, Object> config) {
                return withholding(super.getAdmin(config));
            }
        };
        return new StreamsApp(topology, settings("new", "num.stream.threads", "1"), clients, Time.SYSTEM);
    }

    private Admin withholding(Admin admin) {
        return Reflection.newProxy(Admin.class, (proxy, method, arguments) -> {
            if (method.getName().startsWith("describe")
                    && arguments != null
                    && arguments[0].toString().contains(chosen)) {
                CompletableFuture<Void> response = method.getName().equals("describeTopics") ? counts : settings;
                withheld.addAndGet(response.isDone() ? 0 : 1);
                response.get(AppHarness.LONG.toSeconds() * 2, TimeUnit.SECONDS);
            }
            Object result = method.invoke(admin, arguments);
            return result instanceof ListOffsetsResult offsets
                    ? withholding(offsets, ((Map<?, ?>) arguments[0]).keySet())
                    : result;
        });
    }

    private ListOffsetsResult withholding(ListOffsetsResult result, Set<?> partitions) {
        Map<TopicPartition, KafkaFuture<ListOffsetsResultInfo>> responses = new HashMap<>();
        partitions.stream()
                .map(TopicPartition.class::cast)
                .forEach(partition -> responses.put(partition, result.partitionResult(partition)));
        responses.computeIfPresent(new TopicPartition(changelog.topic(), 1), (partition, response) -> {
            var later = new KafkaFutureImpl<ListOffsetsResultInfo>();
            var _ = response.toCompletionStage()
                    .thenAcceptBoth(changelogOffsets, (offset, none) -> later.complete(offset));
            return later;
        });
        return new ListOffsetsResult(responses);
    }
}
