package io.streamwright.released;

import static io.streamwright.released.ReleasedTopology.INPUTS;
import static io.streamwright.released.ReleasedTopology.KEYS;
import static io.streamwright.released.ReleasedTopology.STREAM_OUTPUTS;
import static io.streamwright.released.ReleasedTopology.STRING;
import static io.streamwright.released.ReleasedTopology.TABLE_OUTPUTS;
import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.ImmutableList;
import com.google.common.collect.Iterables;
import com.google.common.collect.Maps;
import io.streamwright.KeyValue;
import io.streamwright.StoreQueryParameters;
import io.streamwright.StreamsConfig;
import io.streamwright.Topology;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.TableJoined;
import io.streamwright.log.TopicReader;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.TopicWriter;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProviders;
import io.streamwright.log.embedded.Ledger;
import io.streamwright.processor.StateRestoreListener;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.savepoint.RestoreOptions;
import io.streamwright.savepoint.Savepoint;
import io.streamwright.savepoint.Savepoints;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.QueryableStoreTypes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Properties;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that this build continues from an embedded log and the state directory, savepoint or snapshots that a released
 * build wrote. Each archive holds them after the first half of the input.
 */
@Tag("slow")
class ReleasedStateTest {
    private static final int STORED_RECORDS = 6_000;
    private static final int ALL_RECORDS = 12_000;
    private static final int RECORDS_IN_SNAPSHOTS = 600;
    private static final int STORES_WITH_SNAPSHOTS = 21;
    private static final long FIRST_TIMESTAMP = 1_700_000_000_000L;

    private static Map<String, List<String>> expected;
    private static Map<String, List<String>> expectedAfterSnapshots;

    @BeforeAll
    static void processAllInputWithThisBuild(@TempDir Path directory) throws InterruptedException {
        expected = outputsOfThisBuild(directory.resolve("long"), 2, STORED_RECORDS, ALL_RECORDS);
        expectedAfterSnapshots =
                outputsOfThisBuild(directory.resolve("short"), 1, RECORDS_IN_SNAPSHOTS, 2 * RECORDS_IN_SNAPSHOTS);
    }

    private static Map<String, List<String>> outputsOfThisBuild(
            Path directory, int partitions, int storedRecords, int allRecords) throws InterruptedException {
        String address = "memory:released-reference-" + allRecords;
        try (EngineLog log = LogProviders.open(address, Map.of())) {
            for (String topic : Iterables.concat(INPUTS, TABLE_OUTPUTS, STREAM_OUTPUTS)) {
                log.topics().create(new TopicSpec(topic, partitions, Map.of()));
            }
            writeInput(address, 0, storedRecords);
            process(
                    address,
                    Map.of(
                            StreamsConfig.STATE_DIR_CONFIG,
                            directory.resolve("first").toString()));
            writeInput(address, storedRecords, allRecords);
            process(
                    address,
                    Map.of(
                            StreamsConfig.STATE_DIR_CONFIG,
                            directory.resolve("second").toString()));
            return outputs(address);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"closed", "killed"})
    void directoryOf662b8c2_continuesWithTheSameOutputs(String name, @TempDir Path directory) throws Exception {
        Release.unzip("state-662b8c2-" + name + ".zip", directory);
        String address = "embedded:" + directory.resolve(name);

        try (EngineLog log = LogProviders.open(address, Map.of())) {
            writeInput(address, STORED_RECORDS, ALL_RECORDS);
            assertThat(unconfirmedPolicies(log)).contains("compact");
            int unconfirmed = unconfirmedPolicies(log).size();
            process(address, Map.of());

            assertThat(unconfirmedPolicies(log)).hasSizeLessThan(unconfirmed).contains("compact,delete");
            assertOutputs(address, expected);
        }
    }

    @ParameterizedTest
    @CsvSource({"e77903f3, closed", "e77903f3, killed", "bdb322fd, killed", "d1334c59, killed"})
    void directoryOfLaterRelease_continuesWithTheSameOutputs(String release, String name, @TempDir Path directory)
            throws Exception {
        Release.unzip("state-" + release + "-" + name + ".zip", directory);
        String address = "embedded:" + directory.resolve(name);

        writeInput(address, STORED_RECORDS, ALL_RECORDS);
        process(address, Map.of());

        assertOutputs(address, expected);
    }

    @Test
    void upgradeFrom43e9629b_fillsNothing(@TempDir Path directory) throws Exception {
        Release.unzip("state-43e9629b-killed.zip", directory);
        String address = "embedded:" + directory.resolve("killed");
        Map<TopicPartition, Long> ends = endsOfTableTopics(address);

        process(address, Map.of());

        assertThat(endsOfTableTopics(address)).isEqualTo(ends);
        writeInput(address, STORED_RECORDS, ALL_RECORDS);
        process(address, Map.of());
        assertOutputs(address, expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"43e9629b", "c84da666", "049d7639", "1daf23ee"})
    void upgradeThatAddsViews_fillsOnlyThose(String release, @TempDir Path directory) throws Exception {
        Release.unzip("state-" + release + "-killed.zip", directory);
        String address = "embedded:" + directory.resolve("killed");
        Map<TopicPartition, Long> ends = endsOfTableTopics(address);

        processAndCheckNewViews(address);

        assertThat(endsOfTableTopics(address)).containsAllEntriesOf(ends);
        writeInput(address, STORED_RECORDS, ALL_RECORDS);
        processAndCheckNewViews(address);
        assertOutputs(address, expected);
    }

    /** Returns the end offsets of the changelogs of the user's stores, and of the tables' outputs. */
    private static Map<TopicPartition, Long> endsOfTableTopics(String address) {
        try (EngineLog log = LogProviders.open(address, Map.of())) {
            return log.topics()
                    .endOffsets(log.topics().names().stream()
                            .filter(topic -> topic.endsWith("-changelog") || TABLE_OUTPUTS.contains(topic))
                            .filter(topic -> !topic.contains("-streamwright-"))
                            .flatMap(topic -> Stream.of(new TopicPartition(topic, 0), new TopicPartition(topic, 1)))
                            .toList());
        }
    }

    private static void processAndCheckNewViews(String address) throws InterruptedException {
        Function<String, String> buyer = order -> "k" + order.charAt(0) % KEYS;
        Properties config = config(address, Map.of());
        Topology topology = ReleasedTopology.build(config, (orders, customers) -> {
            orders.groupBy((key, order) -> KeyValue.pair(buyer.apply(order), order), Grouped.as("by-buyer"))
                    .count(Materialized.as("purchases"));
            orders.join(customers, buyer, String::concat, TableJoined.as("with-buyer"), Materialized.as("bought"));
        });
        Map<String, String> orders = lastValues(address, "orders");
        Map<String, String> customers = lastValues(address, "customers");
        try (var app = new StreamsApp(topology, config)) {
            catchUp(app);

            assertThat(Maps.filterValues(rows(app, "purchases"), count -> !count.equals(0L)))
                    .isEqualTo(orders.values().stream().collect(groupingBy(buyer, counting())));
            assertThat(rows(app, "bought"))
                    .hasSize(KEYS)
                    .isEqualTo(Maps.transformValues(orders, order -> order + customers.get(buyer.apply(order))));
        }
    }

    private static Map<Object, Object> rows(StreamsApp app, String store) {
        Map<Object, Object> rows = new HashMap<>();
        try (KeyValueIterator<Object, Object> all = app.store(
                        StoreQueryParameters.fromNameAndType(store, QueryableStoreTypes.keyValueStore()))
                .all()) {
            all.forEachRemaining(row -> rows.put(row.key, row.value));
        }
        return rows;
    }

    private static Map<String, String> lastValues(String address, String topic) {
        Map<String, String> values = new HashMap<>();
        read(address, topic).forEach(record -> values.put(record.key(), record.value()));
        return values;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void savepoint_replacesLostChangelogsAndContinuesWithTheSameOutputs(boolean hasSettings, @TempDir Path directory)
            throws Exception {
        Release.unzip("state-d1334c59-saved.zip", directory);
        if (!hasSettings) {
            Files.delete(directory.resolve("saved/savepoint/manifest"));
            Release.unzip("state-d1334c59-no-settings.zip", directory);
        }
        String address = "embedded:" + directory.resolve("saved/log");
        replaceChangelogs(address, directory.resolve("saved/savepoint"));
        writeInput(address, STORED_RECORDS, ALL_RECORDS);
        process(address, Map.of());

        assertOutputs(address, expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"c84da666", "049d7639", "1daf23ee"})
    void savepointOfLaterRelease_replacesLostChangelogsAndContinuesWithTheSameOutputs(
            String release, @TempDir Path directory) throws Exception {
        Release.unzip("state-" + release + "-snapshots.zip", directory);
        String address = "embedded:" + directory.resolve("snapshots/log");

        replaceChangelogs(address, directory.resolve("snapshots/savepoint"));
        writeInput(address, RECORDS_IN_SNAPSHOTS, 2 * RECORDS_IN_SNAPSHOTS);
        process(address, Map.of());

        assertOutputs(address, expectedAfterSnapshots);
    }

    private static void replaceChangelogs(String address, Path savepoint) {
        try (EngineLog log = LogProviders.open(address, Map.of())) {
            log.topics().names().stream()
                    .filter(topic -> topic.endsWith("-changelog"))
                    .forEach(log.topics()::delete);
        }

        Savepoints.of(Map.of("application.id", "released", "bootstrap.servers", address))
                .restore(Savepoint.open(savepoint), RestoreOptions.defaults().overwriting());
        try (EngineLog log = LogProviders.open(address, Map.of())) {
            assertThat(log.topics().names())
                    .filteredOn(topic -> topic.endsWith("-changelog"))
                    .hasSizeGreaterThan(20)
                    .map(topic -> log.topics().ownConfig(topic).orElseThrow())
                    .map(config -> config.get("cleanup.policy") + " " + config.get("retention.ms"))
                    .containsOnly("compact null", "compact,delete -1");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"d1334c59", "c84da666", "049d7639", "1daf23ee"})
    void snapshots_fillAnEmptyDiskWithoutChangelogRecords(String release, @TempDir Path directory) throws Exception {
        Release.unzip("state-" + release + "-snapshots.zip", directory);
        String address = "embedded:" + directory.resolve("snapshots/log");
        String bucket = directory.resolve("snapshots/bucket").toString();
        writeInput(address, RECORDS_IN_SNAPSHOTS, 2 * RECORDS_IN_SNAPSHOTS);

        try (StreamsApp app = application(address, Map.of("state.snapshot.location", bucket))) {
            var restored = new RestoredRecords();
            app.setGlobalStateRestoreListener(restored);
            catchUp(app);

            assertThat(restored.byStore).as("changelog records restored").isEmpty();
            assertThat(total(app, "snapshot-load-total"))
                    .as("stores loaded from snapshots")
                    .isEqualTo(STORES_WITH_SNAPSHOTS);
        }
        assertOutputs(address, expectedAfterSnapshots);
    }

    private static long total(StreamsApp app, String name) {
        return app.metrics().values().stream()
                .filter(metric -> metric.metricName().name().equals(name))
                .mapToLong(metric -> ((Number) metric.metricValue()).longValue())
                .sum();
    }

    @Test
    void releasedTopics_getDistinctIdsThatSurviveReopening(@TempDir Path directory) throws IOException {
        Release.unzip("state-662b8c2-closed.zip", directory);
        String address = "embedded:" + directory.resolve("closed");
        Map<String, Uuid> ids;
        try (EngineLog log = LogProviders.open(address, Map.of())) {
            log.topics().create(new TopicSpec("new", 1, Map.of()));
            ids = log.topics().topicIds(log.topics().names());
        }

        assertThat(ids.values())
                .hasSizeGreaterThan(INPUTS.size())
                .doesNotHaveDuplicates()
                .doesNotContain(Uuid.ZERO_UUID);
        try (EngineLog log = LogProviders.open(address, Map.of())) {
            assertThat(log.topics().topicIds(ids.keySet())).isEqualTo(ids);
        }
    }

    /** The archive is of a halted process, and has compacted batches, expired records and a deleted topic. */
    @Test
    void logOfFormat2_opensWhole(@TempDir Path directory) throws IOException {
        Release.unzip("log-format-2.zip", directory);

        assertThat(Ledger.verify(directory)).isEqualTo(65);
    }

    static void writeKilled(Path directory) throws InterruptedException {
        String address = "embedded:" + directory.resolve("killed");
        Release.createLog(address, 2, Iterables.concat(INPUTS, TABLE_OUTPUTS, STREAM_OUTPUTS));
        writeInput(address, 0, STORED_RECORDS);
        catchUp(application(address, Map.of()));
        Release.halt();
    }

    static void writeSnapshots(Path directory) throws InterruptedException {
        String address = "embedded:" + directory.resolve("snapshots/log");
        Release.createLog(address, 1, Iterables.concat(INPUTS, TABLE_OUTPUTS, STREAM_OUTPUTS));
        writeInput(address, 0, RECORDS_IN_SNAPSHOTS);
        Map<String, String> settings = new HashMap<>();
        // A snapshot is outdated once its changelog may have lost tombstones.
        settings.put(
                "topic.delete.retention.ms",
                Long.toString(Duration.ofDays(36_500).toMillis()));
        process(address, settings);
        settings.put(
                "state.snapshot.location", directory.resolve("snapshots/bucket").toString());
        settings.put("state.snapshot.interval.ms", "1000");
        try (StreamsApp app = application(address, settings)) {
            catchUp(app);
            await().atMost(Duration.ofMinutes(1))
                    .until(() -> total(app, "snapshot-upload-total") >= STORES_WITH_SNAPSHOTS);
        }
        try (StreamsApp app = application(address, Map.of())) {
            app.cleanUp();
        }
        Savepoints.of(config(address, Map.of())).create(directory.resolve("snapshots/savepoint"));
    }

    private static void assertOutputs(String address, Map<String, List<String>> reference) {
        outputs(address)
                .forEach((topic, output) ->
                        assertThat(output).as(topic).isNotEmpty().isEqualTo(reference.get(topic)));
    }

    private static List<String> unconfirmedPolicies(EngineLog log) {
        return log.topics().names().stream()
                .map(topic -> log.topics().unconfirmedConfig(topic).get("cleanup.policy"))
                .filter(Objects::nonNull)
                .toList();
    }

    /** Writes a range of the input. A record depends only on its index, and one in ten is out of order. */
    private static void writeInput(String address, int startIndex, int endIndex) {
        List<TopicWriter<String, String>> writers = INPUTS.stream()
                .map(topic -> TopicWriter.open(address, topic, STRING.serializer(), STRING.serializer()))
                .toList();
        for (int index = startIndex; index < endIndex; index++) {
            var random = new SplittableRandom(index);
            long timestamp = FIRST_TIMESTAMP + index * 700L - (random.nextInt(10) == 0 ? random.nextInt(8_000) : 0);
            TopicWriter<String, String> writer = writers.get(random.nextInt(writers.size()));
            String key = "k" + random.nextInt(KEYS);
            String value =
                    Character.toString('a' + random.nextInt(26)) + Character.toString('a' + random.nextInt(5)) + index;
            writer.write(key, value, timestamp);
        }
        writers.forEach(TopicWriter::close);
    }

    /** Runs the topology until it has caught up. */
    private static void process(String address, Map<String, String> settings) throws InterruptedException {
        try (StreamsApp app = application(address, settings)) {
            catchUp(app);
        }
    }

    private static StreamsApp application(String address, Map<String, String> settings) {
        Properties config = config(address, settings);
        return new StreamsApp(ReleasedTopology.build(config), config);
    }

    private static Properties config(String address, Map<String, String> settings) {
        Properties config = new Properties();
        config.putAll(settings);
        config.setProperty(StreamsConfig.APPLICATION_ID_CONFIG, "released");
        config.setProperty(StreamsConfig.BOOTSTRAP_SERVERS_CONFIG, address);
        config.setProperty("statestore.cache.max.bytes", "0");
        config.setProperty("default.key.serde", Serdes.StringSerde.class.getName());
        config.setProperty("default.value.serde", Serdes.StringSerde.class.getName());
        return config;
    }

    private static void catchUp(StreamsApp app) throws InterruptedException {
        app.start();
        assertThat(app.awaitCaughtUp(Duration.ofMinutes(2)))
                .as(() -> "caught up: " + app.state() + " " + app.failure())
                .isTrue();
    }

    /** Returns, by topic, the last value of each key of a table and all records of a stream. */
    private static Map<String, List<String>> outputs(String address) {
        Map<String, List<String>> outputs = new TreeMap<>();
        for (String topic : TABLE_OUTPUTS) {
            Map<String, String> table = new TreeMap<>();
            read(address, topic).forEach(record -> table.put(record.key(), record.key() + "=" + record.value()));
            outputs.put(topic, List.copyOf(table.values()));
        }
        for (String topic : STREAM_OUTPUTS) {
            outputs.put(
                    topic,
                    read(address, topic).stream()
                            .map(record -> record.key() + "=" + record.value() + "@" + record.timestamp())
                            .sorted()
                            .toList());
        }
        return outputs;
    }

    private static List<ConsumerRecord<String, String>> read(String address, String topic) {
        try (var reader = TopicReader.open(address, topic, STRING.deserializer(), STRING.deserializer())) {
            return ImmutableList.copyOf(reader.readAll());
        }
    }

    private static final class RestoredRecords implements StateRestoreListener {
        private final Map<String, Long> byStore = new ConcurrentHashMap<>();

        @Override
        public void onRestoreStart(TopicPartition partition, String storeName, long startOffset, long endOffset) {}

        @Override
        public void onBatchRestored(
                TopicPartition partition, String storeName, long batchEndOffset, long numRestored) {}

        @Override
        public void onRestoreEnd(TopicPartition partition, String storeName, long totalRestored) {
            if (totalRestored > 0) {
                byStore.merge(storeName, totalRestored, Long::sum);
            }
        }
    }
}
