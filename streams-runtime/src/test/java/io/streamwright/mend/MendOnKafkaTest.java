package io.streamwright.mend;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Maps;
import io.streamwright.StreamsBuilder;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.LogProviders;
import io.streamwright.runtime.AppHarness;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.testing.LongRuns;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Mends outputs on a broker, while two instances take input. */
@Tag("broker")
@LongRuns.Only
final class MendOnKafkaTest {
    private static final int KEYS = 2_000;
    private static final Duration LIMIT = Duration.ofMinutes(3);

    private final String id = "mend-" + UUID.randomUUID();
    private final String input = id + "-in";
    private final Map<String, String> rows = new HashMap<>();
    private final Random random = new Random(1);

    @TempDir
    private Path directory;

    @Test
    void outputsAreFilteredAddedAndRecreated_eachEndsWithTheBatchResult() throws Exception {
        try (var harness = new AppHarness(
                directory, LogProviders.installed(), KafkaBroker.shared().address())) {
            Stream.of("-in", "-large", "-added", "-recreated").forEach(topic -> harness.createTopic(id + topic, 3));
            update(harness, 3 * KEYS);
            try (StreamsApp app = start(harness, "a", false)) {
                assertThat(app.awaitCaughtUp(LIMIT)).isTrue();
            }
            harness.log().topics().delete(id + "-recreated");
            await().ignoreExceptions()
                    .until(() -> harness.log().topics().createIfMissing(new TopicSpec(id + "-recreated", 2, Map.of())));

            try (StreamsApp staying = start(harness, "a", true);
                    StreamsApp leaving = start(harness, "b", true)) {
                OutputMend command = OutputMend.of(harness.settings("application.id", id))
                        .accepting(OutputMend.OTHER_PRODUCERS)
                        .withProgress(line -> {
                            if (line.startsWith("reading")) {
                                leaving.close();
                            }
                        });
                var mends = CompletableFuture.runAsync(() -> command.mend(id + "-large", LIMIT));
                await().atMost(LIMIT).pollInterval(Duration.ofMillis(100)).until(() -> {
                    update(harness, 3);
                    return mends.isDone();
                });
                mends.get();
                assertThat(staying.awaitCaughtUp(LIMIT)).isTrue();
                await().atMost(LIMIT).until(() -> staying.outdatedOutputs().isEmpty());
            }

            assertThat(table(harness, "-large"))
                    .isEqualTo(Maps.filterValues(rows, value -> Integer.parseInt(value) > 50));
            assertThat(table(harness, "-added")).isEqualTo(Maps.transformValues(rows, value -> value + " EUR"));
            assertThat(table(harness, "-recreated")).isEqualTo(rows);
        }
    }

    private void update(AppHarness harness, int count) {
        List<ProducerRecord<String, String>> records = new ArrayList<>();
        for (int index = 0; index < count; index++) {
            String key = "key-" + random.nextInt(KEYS);
            String value = random.nextInt(10) == 0 ? null : Integer.toString(random.nextInt(100));
            rows.compute(key, (any, former) -> value);
            records.add(new ProducerRecord<>(input, null, System.currentTimeMillis(), key, value));
        }
        harness.write(input, records);
    }

    private StreamsApp start(AppHarness harness, String instance, boolean isChanged) {
        var builder = new StreamsBuilder();
        KTable<String, String> table = builder.table(input, Materialized.as("rows"));
        table.filter((key, value) -> Integer.parseInt(value) > (isChanged ? 50 : 10))
                .toStream()
                .to(id + "-large");
        table.toStream().to(id + "-recreated");
        if (isChanged) {
            table.toStream()
                    .mapValues(value -> value == null ? null : value + " EUR")
                    .to(id + "-added");
        }
        StreamsApp app = harness.app(
                builder.build(),
                harness.settings(
                        "application.id",
                        id,
                        "state.dir",
                        directory.resolve(instance).toString()));
        app.start();
        return app;
    }

    private Map<String, String> table(AppHarness harness, String output) {
        Map<String, String> latest = new HashMap<>();
        harness.read(id + output, new StringDeserializer())
                .forEach(record -> latest.compute(record.key(), (key, former) -> record.value()));
        return latest;
    }
}
