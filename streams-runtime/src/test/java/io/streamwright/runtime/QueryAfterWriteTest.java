package io.streamwright.runtime;

import static io.streamwright.runtime.AppHarness.LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.KeyValue;
import io.streamwright.StoreQueryParameters;
import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.Materialized;
import io.streamwright.state.QueryableStoreTypes;
import io.streamwright.state.ReadOnlyKeyValueStore;
import io.streamwright.state.Stores;
import io.streamwright.testing.KafkaNames;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@KafkaNames.Replacement
final class QueryAfterWriteTest {
    @Test
    void recordWasProcessed_lookupFindsItsWrite(@TempDir Path directory) {
        afterWrite(
                directory, "READ_UNCOMMITTED", rows -> assertThat(rows.get("a")).isEqualTo("1"));
    }

    @Test
    void recordWasProcessed_scanFindsItsWrite(@TempDir Path directory) {
        afterWrite(directory, "READ_UNCOMMITTED", rows -> {
            try (var all = rows.all()) {
                assertThat(all).toIterable().containsExactly(KeyValue.pair("a", "1"));
            }
        });
    }

    @Test
    void levelIsReadCommitted_lookupReadsTheLastCommit(@TempDir Path directory) {
        afterWrite(
                directory, "READ_COMMITTED", rows -> assertThat(rows.get("a")).isNull());
    }

    private static void afterWrite(
            Path directory, String level, Consumer<ReadOnlyKeyValueStore<String, String>> check) {
        var processed = new AtomicBoolean();
        var builder = new StreamsBuilder();
        builder.table(
                        "in",
                        Materialized.<String, String>as(Stores.inMemoryKeyValueStore("rows"))
                                .withCachingDisabled())
                .toStream()
                .foreach((key, value) -> processed.set(true));
        try (var harness = new AppHarness(directory);
                StreamsApp app = harness.app(
                        builder.build(),
                        harness.settings(
                                "processing.guarantee",
                                "exactly_once_v2",
                                "commit.interval.ms",
                                "300000",
                                "producer.transaction.timeout.ms",
                                "600000",
                                "default.interactive.query.isolation.level",
                                level))) {
            harness.createTopic("in", 1);
            harness.write("in", "a", "1");
            app.start();
            await().atMost(LONG).untilTrue(processed);

            check.accept(app.store(StoreQueryParameters.fromNameAndType("rows", QueryableStoreTypes.keyValueStore())));
        }
    }
}
