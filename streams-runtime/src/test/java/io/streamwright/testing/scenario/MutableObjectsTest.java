package io.streamwright.testing.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.kstream.Aggregator;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.KGroupedStream;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.SessionWindows;
import io.streamwright.kstream.SlidingWindows;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.processor.api.ContextualFixedKeyProcessor;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.FixedKeyRecord;
import io.streamwright.processor.api.Record;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.Stores;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** User code may change or reuse its objects; results are those of code that copies them. */
@Tag("slow")
final class MutableObjectsTest {
    private static final Serde<StringBuilder> TEXT = Serdes.serdeFrom(
            (topic, text) -> text == null ? null : text.toString().getBytes(StandardCharsets.UTF_8),
            (topic, bytes) -> bytes == null ? null : new StringBuilder(new String(bytes, StandardCharsets.UTF_8)));
    private static final Duration SIZE = Duration.ofMillis(10);
    private static final Duration GRACE = Duration.ofSeconds(1);

    enum Aggregation {
        BY_KEY,
        VERSIONED,
        OF_TABLE,
        COGROUP,
        HOPPING,
        SLIDING,
        SESSIONS
    }

    @Test
    void aggregateChangedInPlace_leavesItsOldGroup() {
        try (Scenario scenario = cached(builder -> aggregate(builder, Aggregation.BY_KEY, UnaryOperator.identity())
                .groupBy((key, text) -> KeyValue.pair("size" + text.length(), ""))
                .count(Materialized.as("sizes")))) {
            Stream.of("a", "a", "a", "b", "a", "b").forEach(key -> scenario.after("in(" + key + ",x)@1"));

            KeyValueStore<String, Long> sizes = scenario.driver().getKeyValueStore("sizes");
            assertThat(Stream.of("size1", "size2", "size3", "size4").map(sizes::get))
                    .containsExactly(0L, 1L, 0L, 1L);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aggregatingInPlace_equalsAggregatingCopies(Aggregation kind) {
        for (String cacheBytes : List.of("0", "1000")) {
            assertThat(run(kind, cacheBytes, UnaryOperator.identity()))
                    .isNotEmpty()
                    .isEqualTo(run(kind, cacheBytes, StringBuilder::new));
        }
    }

    @Test
    void reusedKeyValueAndHeader_doNotChangeWaitingUpdates() {
        StringBuilder key = new StringBuilder(" ");
        StringBuilder value = new StringBuilder(" ");
        byte[] header = new byte[1];
        try (Scenario scenario = cached(builder -> builder.stream(
                        "in",
                        Consumed.with(
                                Serdes.serdeFrom(
                                        TEXT.serializer(),
                                        (topic, bytes) -> key.replace(0, 1, new String(bytes, StandardCharsets.UTF_8))),
                                Serdes.String()))
                .processValues(() -> new ContextualFixedKeyProcessor<StringBuilder, String, StringBuilder>() {
                    @Override
                    public void process(FixedKeyRecord<StringBuilder, String> record) {
                        header[0]++;
                        record.headers().add("number", header);
                        context().forward(record.withValue(value.replace(0, 1, record.value())));
                    }
                })
                .groupByKey()
                .reduce((first, second) -> second, Materialized.with(TEXT, TEXT))
                .toStream()
                .to("out"))) {
            scenario.driver().commitByHand();
            scenario.after("in(a,x)@1", "in(b,y)@2");
            scenario.driver().commit();

            assertThat(scenario.driver()
                            .createOutputTopic("out", new StringDeserializer(), new StringDeserializer())
                            .readRecordsToList())
                    .map(record -> record.key()
                            + record.value()
                            + record.headers().lastHeader("number").value()[0])
                    .containsExactly("ax1", "by2");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void arraysPassedThroughSerdes_areNotSharedWithTheStore(boolean persistent) {
        try (Scenario scenario = new Scenario(builder -> builder
                .addStateStore(Stores.keyValueStoreBuilder(
                        persistent ? Stores.persistentKeyValueStore("raw") : Stores.inMemoryKeyValueStore("raw"),
                        Serdes.ByteArray(),
                        Serdes.ByteArray()))
                .stream("in")
                .process(
                        () -> new ContextualProcessor<Object, Object, Void, Void>() {
                            @Override
                            public void process(Record<Object, Object> record) {}
                        },
                        "raw"))) {
            KeyValueStore<byte[], byte[]> store = scenario.driver().getKeyValueStore("raw");
            byte[] reused = {1};
            store.put(reused, reused);
            reused[0]++;
            store.get(new byte[] {1})[0]++;
            try (KeyValueIterator<byte[], byte[]> all = store.all()) {
                KeyValue<byte[], byte[]> entry = all.next();
                entry.key[0]++;
                entry.value[0]++;
            }

            assertThat(store.get(new byte[] {1})).containsExactly(1);
        }
    }

    private static Scenario cached(Consumer<StreamsBuilder> topology) {
        return new Scenario(topology, StreamsConfig.STATESTORE_CACHE_MAX_BYTES_CONFIG, "1000");
    }

    /** Counts the rows by their content, which shows every old and new value. */
    private static List<String> run(Aggregation kind, String cacheBytes, UnaryOperator<StringBuilder> target) {
        try (Scenario scenario = new Scenario(
                builder -> aggregate(builder, kind, target)
                        .groupBy((key, text) -> KeyValue.pair(text.toString(), ""))
                        .count()
                        .toStream()
                        .mapValues(count -> count.toString())
                        .to("out"),
                StreamsConfig.STATESTORE_CACHE_MAX_BYTES_CONFIG,
                cacheBytes)) {
            Random random = new Random(1);
            List<String> results = new ArrayList<>();
            scenario.driver().commitByHand();
            for (char value = 'a'; value <= 'z'; value++) {
                results.addAll(scenario.after("in(" + random.nextInt(2) + "," + value + ")@" + random.nextInt(60)));
                if (random.nextBoolean()) {
                    scenario.driver().commit();
                }
            }
            return results;
        }
    }

    private static KTable<?, StringBuilder> aggregate(
            StreamsBuilder builder, Aggregation kind, UnaryOperator<StringBuilder> target) {
        KStream<String, String> input = builder.stream("in");
        KGroupedStream<String, String> groups = input.groupByKey();
        Aggregator<String, String, StringBuilder> add =
                (key, value, text) -> target.apply(text).append(value);
        return switch (kind) {
            case BY_KEY -> groups.aggregate(StringBuilder::new, add, Materialized.with(null, TEXT));
            case VERSIONED ->
                groups.aggregate(
                        StringBuilder::new,
                        add,
                        Materialized.<String, StringBuilder>as(
                                        Stores.persistentVersionedKeyValueStore("versions", GRACE))
                                .withValueSerde(TEXT));
            case OF_TABLE ->
                input.toTable()
                        .groupBy((key, value) -> KeyValue.pair("all", value))
                        .aggregate(
                                StringBuilder::new,
                                add,
                                (key, value, text) -> target.apply(text).deleteCharAt(text.indexOf(value)),
                                Materialized.with(null, TEXT));
            case COGROUP -> groups.cogroup(add).aggregate(StringBuilder::new, Materialized.with(null, TEXT));
            case HOPPING ->
                groups.windowedBy(TimeWindows.ofSizeAndGrace(SIZE, GRACE).advanceBy(SIZE.dividedBy(2)))
                        .aggregate(StringBuilder::new, add, Materialized.with(null, TEXT));
            case SLIDING ->
                groups.windowedBy(SlidingWindows.ofTimeDifferenceAndGrace(SIZE, GRACE))
                        .aggregate(StringBuilder::new, add, Materialized.with(null, TEXT));
            case SESSIONS ->
                groups.windowedBy(SessionWindows.ofInactivityGapAndGrace(SIZE, GRACE))
                        .aggregate(
                                StringBuilder::new,
                                add,
                                (key, one, other) -> target.apply(other).insert(0, one),
                                Materialized.with(null, TEXT));
        };
    }
}
