package io.streamwright.runtime;

import static io.streamwright.runtime.AppHarness.LONG;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.KeyValue;
import io.streamwright.StoreQueryParameters;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.errors.ProcessorStateException;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.Record;
import io.streamwright.query.Query;
import io.streamwright.query.StateQueryRequest;
import io.streamwright.query.TimestampedKeyQuery;
import io.streamwright.query.TimestampedRangeQuery;
import io.streamwright.query.WindowKeyQuery;
import io.streamwright.state.KeyValueBytesStoreSupplier;
import io.streamwright.state.QueryableStoreType;
import io.streamwright.state.QueryableStoreTypes;
import io.streamwright.state.Stores;
import io.streamwright.state.TimestampedKeyValueStoreWithHeaders;
import io.streamwright.state.ValueAndTimestamp;
import io.streamwright.state.ValueTimestampHeaders;
import io.streamwright.testing.KafkaNames;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an application makes of the format that a store's supplier is meant for. */
final class SupplierFormatTest {
    private static final String STORE = "rows";
    private static final long TIME_MS = 7;
    private static final ValueAndTimestamp<Object> TIMED = ValueAndTimestamp.make("1", TIME_MS);
    private static final ValueAndTimestamp<Object> UNTIMED = ValueAndTimestamp.make("1", -1);

    @Test
    void windowsOnAPlainSupplier_queryReturnsTimestamps(@TempDir Path directory) throws InterruptedException {
        assertWindowQueryReturns(TIMED, directory);
    }

    @Test
    @KafkaNames.Replacement
    void windowsOnAPlainSupplierInTheReplacement_queryReturnsBareValues(@TempDir Path directory)
            throws InterruptedException {
        assertWindowQueryReturns("1", directory);
    }

    private void assertWindowQueryReturns(Object value, Path directory) throws InterruptedException {
        Duration hour = Duration.ofHours(1);
        var builder = new StreamsBuilder();
        builder.<String, String>stream("in")
                .groupByKey()
                .windowedBy(TimeWindows.ofSizeWithNoGrace(hour))
                .reduce((old, next) -> next, Materialized.as(Stores.persistentWindowStore(STORE, hour, hour, false)));

        afterOneRecord(directory, builder.build(), app -> {
            try (var windows =
                    query(app, WindowKeyQuery.withKeyAndWindowStartRange("a", Instant.EPOCH, Instant.EPOCH))) {
                assertThat(windows).toIterable().containsExactly(KeyValue.pair(0L, value));
            }
        });
    }

    @Test
    void tableOnAPlainSupplier_queriesReturnTimestamps(@TempDir Path directory) throws InterruptedException {
        afterOneRecord(directory, table(false), app -> {
            assertThat(query(app, TimestampedKeyQuery.withKey("a"))).isEqualTo(TIMED);
            assertThat(store(app, QueryableStoreTypes.timestampedKeyValueStore())
                            .get("a"))
                    .isEqualTo(TIMED);
        });
    }

    @Test
    @KafkaNames.Replacement
    void tableOnAPlainSupplierInTheReplacement_queriesReturnNoTimestamps(@TempDir Path directory)
            throws InterruptedException {
        afterOneRecord(directory, table(false), app -> {
            assertThat(query(app, TimestampedKeyQuery.withKey("a"))).isEqualTo(UNTIMED);
            assertThat(store(app, QueryableStoreTypes.timestampedKeyValueStore())
                            .get("a"))
                    .isEqualTo(UNTIMED);
        });
    }

    @Test
    @KafkaNames.Replacement
    void cachedTableOnAPlainSupplier_onlyReadsOfTheCacheReturnTimestamps(@TempDir Path directory)
            throws InterruptedException {
        afterOneRecord(directory, table(true), app -> {
            assertThat(query(app, TimestampedKeyQuery.withKey("a"))).isEqualTo(TIMED);
            assertThat(store(app, QueryableStoreTypes.timestampedKeyValueStore())
                            .get("a"))
                    .isEqualTo(TIMED);
            assertThat(query(app, TimestampedKeyQuery.withKey("a").skipCache())).isEqualTo(UNTIMED);
            try (var all = query(app, TimestampedRangeQuery.withNoBounds())) {
                assertThat(all).toIterable().containsExactly(KeyValue.pair("a", UNTIMED));
            }
        });
    }

    @Test
    @KafkaNames.Replacement
    void headersOnATimestampedSupplier_areHiddenButKept(@TempDir Path directory) throws InterruptedException {
        try (var harness = withOneRecord(directory)) {
            whenCaughtUp(
                    harness,
                    withHeaders(Stores.persistentTimestampedKeyValueStore(STORE)),
                    app -> assertThat(row(app))
                            .isEqualTo(ValueTimestampHeaders.make("1", TIME_MS, new RecordHeaders())));
            whenCaughtUp(
                    harness,
                    withHeaders(Stores.persistentTimestampedKeyValueStoreWithHeaders(STORE)),
                    app -> assertThat(row(app)).isEqualTo(ValueTimestampHeaders.make("1", TIME_MS, origin())));
        }
    }

    @Test
    @KafkaNames.Replacement
    void localStoreWouldLoseItsHeaders_startThrowsUntilCleanUp(@TempDir Path directory) throws InterruptedException {
        try (var harness = withOneRecord(directory)) {
            harness.runToEnd(withHeaders(Stores.persistentTimestampedKeyValueStoreWithHeaders(STORE)));

            try (StreamsApp app = harness.app(table(true), harness.settings())) {
                assertThatThrownBy(app::start)
                        .isInstanceOf(ProcessorStateException.class)
                        .hasMessageContainingAll(STORE, "would lose");

                app.cleanUp();
                app.start();

                assertThat(app.awaitCaughtUp(LONG)).isTrue();
                assertThat(query(app, TimestampedKeyQuery.withKey("a"))).isEqualTo(TIMED);
            }
        }
    }

    @Test
    @KafkaNames.Replacement
    void outdatedLocalStoreWouldLoseItsHeaders_isDeletedAndRestored(@TempDir Path directory)
            throws InterruptedException, IOException {
        try (var harness = withOneRecord(directory)) {
            harness.runToEnd(withHeaders(Stores.persistentTimestampedKeyValueStoreWithHeaders(STORE)));
            try (Stream<Path> files = Files.walk(directory)) {
                for (Path file : files.toList()) {
                    Files.setLastModifiedTime(file, FileTime.fromMillis(0));
                }
            }

            try (StreamsApp app = harness.app(table(true), harness.settings("state.cleanup.dir.max.age.ms", "60000"))) {
                app.start();

                assertThat(app.awaitCaughtUp(LONG)).isTrue();
                assertThat(query(app, TimestampedKeyQuery.withKey("a"))).isEqualTo(TIMED);
            }
        }
    }

    private static Topology table(boolean isCached) {
        var materialized = Materialized.<String, String>as(Stores.persistentKeyValueStore(STORE));
        var builder = new StreamsBuilder();
        builder.table("in", isCached ? materialized : materialized.withCachingDisabled());
        return builder.build();
    }

    private static Topology withHeaders(KeyValueBytesStoreSupplier supplier) {
        var builder = new StreamsBuilder();
        builder.addStateStore(Stores.timestampedKeyValueStoreWithHeadersBuilder(supplier, null, null));
        builder.<String, String>stream("in").process(Keep::new, STORE);
        return builder.build();
    }

    private static Headers origin() {
        return new RecordHeaders().add("origin", new byte[] {1});
    }

    private static void afterOneRecord(Path directory, Topology topology, Consumer<StreamsApp> check)
            throws InterruptedException {
        try (var harness = withOneRecord(directory)) {
            whenCaughtUp(harness, topology, check);
        }
    }

    private static AppHarness withOneRecord(Path directory) {
        var harness = new AppHarness(directory);
        harness.createTopic("in", 1);
        harness.write("in", List.of(new ProducerRecord<>("in", 0, TIME_MS, "a", "1")));
        return harness;
    }

    private static void whenCaughtUp(AppHarness harness, Topology topology, Consumer<StreamsApp> check)
            throws InterruptedException {
        try (StreamsApp app = harness.app(topology, harness.settings())) {
            app.start();
            assertThat(app.awaitCaughtUp(LONG)).isTrue();
            check.accept(app);
        }
    }

    private static <R> R query(StreamsApp app, Query<R> query) {
        return app.query(StateQueryRequest.inStore(STORE).withQuery(query))
                .getOnlyPartitionResult()
                .getResult();
    }

    private static <S> S store(StreamsApp app, QueryableStoreType<S> type) {
        return app.store(StoreQueryParameters.fromNameAndType(STORE, type));
    }

    private static ValueTimestampHeaders<Object> row(StreamsApp app) {
        return store(app, QueryableStoreTypes.timestampedKeyValueStoreWithHeaders())
                .get("a");
    }

    private static final class Keep extends ContextualProcessor<String, String, Void, Void> {
        @Override
        public void process(Record<String, String> record) {
            TimestampedKeyValueStoreWithHeaders<String, String> rows = context().getStateStore(STORE);
            rows.put(record.key(), ValueTimestampHeaders.make(record.value(), record.timestamp(), origin()));
        }
    }
}
