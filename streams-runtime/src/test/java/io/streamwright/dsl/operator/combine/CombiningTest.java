package io.streamwright.dsl.operator.combine;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.Topology;
import io.streamwright.errors.ProcessingExceptionHandler;
import io.streamwright.kstream.CombinableAggregator;
import io.streamwright.kstream.CombinableReducer;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.KGroupedStream;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Reducer;
import io.streamwright.kstream.SessionWindows;
import io.streamwright.kstream.SlidingWindows;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.state.BuiltInDslStoreSuppliers;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.Stores;
import io.streamwright.testing.TestInputTopic;
import io.streamwright.testing.TestRecord;
import io.streamwright.testing.TopologyTestDriver;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Aggregations that begin before their repartition topic. */
final class CombiningTest {
    private static final String TOPIC = "app-by-combined-repartition";
    private static final Duration TEN = Duration.ofMillis(10);
    private static final Reducer<String> CONCAT = CombinableReducer.of(String::concat);
    private static final Serde<StringBuilder> BUILDERS = Serdes.serdeFrom(
            (topic, text) -> text.toString().getBytes(UTF_8),
            (topic, bytes) -> new StringBuilder(new String(bytes, UTF_8)));

    private final Properties settings = new Properties();
    private TopologyTestDriver driver;
    private TestInputTopic<String, String> input;

    CombiningTest() {
        settings.put("application.id", "app");
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        settings.put("dsl.store.suppliers.class", BuiltInDslStoreSuppliers.InMemoryDslStoreSuppliers.class);
        settings.put(StreamsConfig.DSL_COMBINE_COUNTS_CONFIG, "true");
    }

    @AfterEach
    void close() {
        if (driver != null) {
            driver.close();
        }
    }

    @Test
    void recordsOfATransaction_crossAsOnePartialPerKeyInTheOrderOfTheirLastRecords() {
        start(in -> grouped(in).reduce(CONCAT));
        input.pipeInput("a", "1", 7);
        input.pipeInput("b", "2", 3);
        input.pipeInput(new TestRecord<>("a", "3", new RecordHeaders().add("trace", new byte[1]), 5L));
        driver.commit();

        List<TestRecord<String, String>> sent = records(TOPIC);
        assertThat(sent).map(CombiningTest::text).containsExactly("b=2@3", "a=13@7");
        assertThat(sent.get(1).headers()).map(header -> header.key()).containsExactly("trace", "__streams.partial");
        assertThat(records("out").get(1).headers()).map(header -> header.key()).containsExactly("trace");
    }

    @Test
    void abort_discardsThePartials() {
        start(in -> grouped(in).reduce(CONCAT));
        write("a", "1");
        driver.commit();
        write("a", "2", "3");
        driver.abort();
        driver.commit();

        assertThat(results()).containsExactly("a=123@0");
    }

    @Test
    void hoppingWindows_shareThePartialOfASlice() {
        start(in -> grouped(in)
                .windowedBy(TimeWindows.ofSizeAndGrace(TEN, TEN).advanceBy(Duration.ofMillis(4)))
                .count());
        IntStream.range(8, 14).forEach(timestamp -> input.pipeInput("a", null, timestamp));
        driver.commit();

        assertThat(records(TOPIC)).map(TestRecord::timestamp).containsExactly(9L, 11L, 13L);
        assertThat(results()).containsExactly("[a@0/10]=2@9", "[a@12/22]=2@13", "[a@4/14]=6@13", "[a@8/18]=6@13");
    }

    /** Without watermarks, each partition behind the topic has the time of its own records. */
    @ParameterizedTest
    @CsvSource({"10, 0, 1", "4, 3, 1", "10, 5, 3", "4, 0, 3"})
    @Tag("slow")
    void disorderBeyondTheGracePeriod_givesTheResultsAndLateRecordsOfAPlainCount(
            int advanceMs, int graceMs, int partitions) {
        settings.put("watermarks.enabled", "false");
        settings.put("late.records.topic", "late");
        var windows =
                TimeWindows.ofSizeAndGrace(TEN, Duration.ofMillis(graceMs)).advanceBy(Duration.ofMillis(advanceMs));
        List<List<String>> outcomes = new ArrayList<>();
        for (boolean combines : List.of(false, true)) {
            close();
            settings.put(StreamsConfig.DSL_COMBINE_COUNTS_CONFIG, combines);
            start(in -> in.groupBy((key, value) -> value).windowedBy(windows).count(), partitions);
            Random random = new Random(1);
            for (int index = 0; index < 400; index++) {
                input.pipeInput("one partition", "k" + random.nextInt(4), index / 4 + random.nextInt(14));
                if (index % 50 == 49) {
                    driver.commit();
                }
            }
            outcomes.add(results());
            outcomes.add(
                    records("late").stream().map(CombiningTest::text).sorted().toList());
        }

        assertThat(outcomes.get(1)).isNotEmpty();
        assertThat(outcomes.subList(2, 4)).isEqualTo(outcomes.subList(0, 2));
    }

    @Test
    void recordThatClosesTheWindowOfAHeldOne_followsItAndPrecedesTheLateOne() {
        start(in -> grouped(in).windowedBy(TimeWindows.ofSizeWithNoGrace(TEN)).reduce(CONCAT));
        input.pipeInput("a", "1", 9);
        input.pipeInput("b", "2", 10);
        input.pipeInput("a", "late", 9);
        driver.commit();

        assertThat(results()).containsExactly("[a@0/10]=1@9", "[b@10/20]=2@10");
    }

    @Test
    void reusedKeysAndValues_doNotChangeThePartials() {
        StringBuilder key = new StringBuilder();
        byte[] value = new byte[1];
        start(in -> in.map((name, text) -> {
                    value[0] = (byte) text.charAt(0);
                    return KeyValue.pair(key.replace(0, 1, name), value);
                })
                .groupByKey(Grouped.with(BUILDERS, Serdes.ByteArray()))
                .reduce(CombinableReducer.of((one, other) -> one[0] > other[0] ? one : other))
                .mapValues(bytes -> new String(bytes, UTF_8)));
        write("a", "1", "9", "2");
        write("b", "3");
        driver.commit();

        assertThat(results()).containsExactly("a=9@0", "b=3@0");
    }

    @Test
    void mergerChangesThePartial_otherWindowsGetItUnchanged() {
        start(in -> grouped(in)
                .windowedBy(TimeWindows.ofSizeAndGrace(TEN, TEN).advanceBy(Duration.ofMillis(5)))
                .aggregate(
                        StringBuilder::new,
                        CombinableAggregator.of(
                                (key, value, all) -> all.append(value), (key, all, partial) -> partial.insert(0, all)),
                        Materialized.with(null, BUILDERS)));
        for (String value : List.of("1", "2")) {
            input.pipeInput("a", value, 7);
            driver.commit();
        }

        assertThat(results()).containsExactly("[a@0/10]=12@7", "[a@5/15]=12@7");
    }

    @Test
    void aggregatorThrowsAfterChangingTheAggregate_handlerSkipsThatRecordAlone() {
        List<String> failed = new ArrayList<>();
        settings.put("processing.exception.handler", (ProcessingExceptionHandler) (context, record, error) -> {
            failed.add(record.value() + " at " + context.topic() + " " + context.offset());
            return ProcessingExceptionHandler.Response.resume();
        });
        start(in -> grouped(in)
                .aggregate(
                        StringBuilder::new,
                        CombinableAggregator.of(
                                (key, value, all) -> all.append("+").append(Integer.parseInt(value)),
                                (key, all, partial) -> all.append(partial)),
                        Materialized.with(null, BUILDERS)));
        write("a", "1", "x", "2");
        driver.commit();

        assertThat(failed).singleElement().asString().startsWith("x at in ");
        assertThat(results()).containsExactly("a=+1+2@0");
    }

    @Test
    void nullResultKeyAndValue_deleteAndAreDroppedAsWithoutCombining() {
        start(in -> grouped(in)
                .aggregate(
                        () -> "",
                        CombinableAggregator.of(
                                (key, value, all) -> value.equals("delete") ? null : all + value,
                                (key, all, partial) -> all + partial)));
        write("a", "1");
        driver.commit();
        write("a", "2", "delete", "3", null, "4");
        write(null, "5");
        driver.commit();

        assertThat(results()).containsExactly("a=34@0");
    }

    @Test
    void immutableAggregate_isNotSerializedForEachRecord() {
        record Best(String text, long length) {}
        AtomicInteger calls = new AtomicInteger();
        Serde<Best> counting = Serdes.serdeFrom(
                (topic, best) -> {
                    calls.incrementAndGet();
                    return best.text().getBytes(UTF_8);
                },
                (topic, bytes) -> new Best(new String(bytes, UTF_8), bytes.length));
        start(in -> in.mapValues(text -> new Best(text, text.length()))
                .groupBy((key, value) -> key, Grouped.valueSerde(counting))
                .reduce(CombinableReducer.of((one, other) -> other)));
        IntStream.range(0, 200).forEach(index -> write("a", "x"));
        driver.commit();

        assertThat(calls).hasValueLessThan(20);
    }

    @Test
    void partialsOutgrowTheirMemory_areEmittedWithinTheTransaction() {
        start(in -> grouped(in).reduce(CombinableReducer.of((one, other) -> other)));
        for (int index = 0; index < 60; index++) {
            write("k" + index % 30, "x".repeat(100_000));
        }
        driver.commit();

        assertThat(records(TOPIC)).hasSize(60);
    }

    @Test
    @Tag("slow")
    void keysDoNotRepeat_laterRecordsCrossSingly() {
        start(in -> grouped(in).reduce(CONCAT));
        IntStream.range(0, 5_000).forEach(index -> write("k" + index, "x"));
        driver.commit();
        records(TOPIC);
        input.pipeInput(new TestRecord<>("k0", "1", new RecordHeaders().add("__streams.partial", new byte[0]), 0L));
        write("k0", "2");
        driver.commit();

        assertThat(records(TOPIC))
                .allMatch(record -> record.headers().toArray().length == 0)
                .map(TestRecord::value)
                .containsExactly("1", "2");
        assertThat(results()).contains("k0=x12@0");
    }

    @Test
    void combining_introducesOnlyTheNamesOfItsTopicAndProcessor() {
        Function<KStream<String, String>, KTable<?, ?>> counts = in -> in.groupBy((key, value) -> value)
                .count()
                .groupBy(KeyValue::pair)
                .count();
        String combined = topology(counts).describe().toString();
        settings.put(StreamsConfig.DSL_COMBINE_COUNTS_CONFIG, "false");
        settings.put(StreamsConfig.TOPOLOGY_OPTIMIZATION_CONFIG, "none");
        List<String> plain = List.of(topology(counts).describe().toString().split("\\s+"));

        assertThat(List.of(combined.split("\\s+")))
                .filteredOn(word -> !plain.contains(word))
                .containsOnly(
                        "KSTREAM-AGGREGATE-0000000003-combine",
                        "KSTREAM-AGGREGATE-STATE-STORE-0000000002-combined-repartition)",
                        "[KSTREAM-AGGREGATE-STATE-STORE-0000000002-combined-repartition])");
    }

    static Stream<Function<KStream<String, String>, KTable<?, ?>>> notCombined() {
        return Stream.of(
                in -> in.groupByKey().reduce(CONCAT),
                in -> grouped(in).reduce(String::concat),
                in -> in.repartition().groupByKey().reduce(CONCAT),
                in -> grouped(in)
                        .windowedBy(SessionWindows.ofInactivityGapWithNoGrace(TEN))
                        .reduce(CONCAT),
                in -> grouped(in)
                        .windowedBy(SlidingWindows.ofTimeDifferenceWithNoGrace(TEN))
                        .reduce(CONCAT),
                in -> grouped(in).reduce(CONCAT, Materialized.as(Stores.persistentVersionedKeyValueStore("s", TEN))),
                in -> grouped(in)
                        .reduce(
                                CONCAT,
                                Materialized.<String, String, KeyValueStore<Bytes, byte[]>>as("s")
                                        .withTimeToLive(TEN)),
                in -> {
                    KGroupedStream<String, String> shared = grouped(in);
                    shared.count();
                    return shared.reduce(CONCAT);
                });
    }

    @ParameterizedTest
    @MethodSource("notCombined")
    void combiningDoesNotApply_topologyIsThePlainOne(Function<KStream<String, String>, KTable<?, ?>> table) {
        assertThat(topology(table).describe().toString()).doesNotContain("combine");
    }

    @Test
    void settingIsNoBoolean_isRefused() {
        settings.put(StreamsConfig.DSL_COMBINE_COUNTS_CONFIG, "yes");

        assertThatThrownBy(() -> topology(in -> grouped(in).count()))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining(StreamsConfig.DSL_COMBINE_COUNTS_CONFIG);
    }

    private static KGroupedStream<String, String> grouped(KStream<String, String> in) {
        return in.groupBy((key, value) -> key, Grouped.as("by"));
    }

    private Topology topology(Function<KStream<String, String>, KTable<?, ?>> table) {
        StreamsBuilder builder = new StreamsBuilder();
        table.apply(builder.stream("in"))
                .toStream()
                .map((key, value) -> KeyValue.pair(key.toString(), String.valueOf(value)))
                .to("out");
        return builder.build(settings);
    }

    private void start(Function<KStream<String, String>, KTable<?, ?>> table) {
        start(table, 1);
    }

    private void start(Function<KStream<String, String>, KTable<?, ?>> table, int partitions) {
        driver = new TopologyTestDriver(topology(table), settings, Instant.EPOCH, Map.of("in", partitions));
        driver.commitByHand();
        input = driver.createInputTopic("in", new StringSerializer(), new StringSerializer());
    }

    private void write(String key, String... values) {
        for (String value : values) {
            input.pipeInput(key, value, 0);
        }
    }

    private List<TestRecord<String, String>> records(String topic) {
        return driver.createOutputTopic(topic, new StringDeserializer(), new StringDeserializer())
                .readRecordsToList();
    }

    /** Returns the last result of each key, once all tasks have committed. */
    private List<String> results() {
        Map<String, String> last = new TreeMap<>();
        records("out").forEach(record -> last.put(record.key(), text(record)));
        return List.copyOf(last.values());
    }

    private static String text(TestRecord<String, String> record) {
        return record.key() + "=" + record.value() + "@" + record.timestamp();
    }
}
