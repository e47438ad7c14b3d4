package io.streamwright.dsl.operator;

import static com.google.common.base.Preconditions.checkArgument;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Comparators;
import com.google.common.collect.Iterables;
import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.errors.LogAndContinueProcessingExceptionHandler;
import io.streamwright.kstream.Aggregator;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Produced;
import io.streamwright.kstream.Reducer;
import io.streamwright.kstream.SlidingWindows;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.processor.StateStore;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.Record;
import io.streamwright.state.BuiltInDslStoreSuppliers;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.Stores;
import io.streamwright.state.TimestampedKeyValueStore;
import io.streamwright.testing.TopologyTestDriver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Properties;
import java.util.Random;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.serialization.BytesDeserializer;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Aggregates that stay objects within a transaction. */
final class LiveAggregatesTest {
    private static final Duration SIZE = Duration.ofMillis(10);
    private static final TimeWindows TUMBLING = TimeWindows.ofSizeAndGrace(SIZE, Duration.ofMillis(3));

    private final StreamsBuilder builder = new StreamsBuilder();
    private final List<String> written = new ArrayList<>();
    private final List<String> read = new ArrayList<>();

    enum Shape {
        BY_KEY,
        TUMBLING,
        HOPPING,
        SLIDING,
        REGROUPED,
        JOINED,
        SUPPRESSED,
        WITHOUT_TIMESTAMPS
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void mutableAggregates_giveTheSameUpdatesAndChangelogAsWithoutTheSetting(Shape shape) {
        assertThat(results(shape, true)).hasSizeGreaterThan(20).isEqualTo(results(shape, false));
    }

    private List<String> results(Shape shape, boolean asObjects) {
        var own = new StreamsBuilder();
        table(own, shape)
                .toStream()
                .map((key, text) -> KeyValue.pair("" + key, "" + text))
                .to("out");
        try (var driver = driver(own, asObjects)) {
            var input = driver.createInputTopic("in", new StringSerializer(), new StringSerializer());
            Random random = new Random(1);
            for (int index = 0; index < 1_000; index++) {
                input.pipeInput("k" + random.nextInt(5), "" + random.nextInt(30), index / 5L + random.nextInt(6));
                if (index % 250 == 249) {
                    driver.commit();
                }
            }
            return Stream.concat(
                            records(driver, "out").stream(),
                            records(driver, "app-texts-changelog").stream().sorted())
                    .toList();
        }
    }

    private KTable<?, StringBuilder> table(StreamsBuilder own, Shape shape) {
        KStream<String, String> in = own.stream("in");
        Aggregator<String, String, StringBuilder> add =
                (key, value, text) -> value.equals("0") ? null : text.append(value);
        return switch (shape) {
            case BY_KEY -> in.groupByKey().aggregate(StringBuilder::new, add, texts());
            case TUMBLING -> in.groupByKey().windowedBy(TUMBLING).aggregate(StringBuilder::new, add, texts());
            case HOPPING ->
                in.groupByKey()
                        .windowedBy(TUMBLING.advanceBy(SIZE.dividedBy(2)))
                        .aggregate(StringBuilder::new, add, texts());
            case SLIDING ->
                in.groupByKey()
                        .windowedBy(SlidingWindows.ofTimeDifferenceAndGrace(SIZE, SIZE))
                        .aggregate(StringBuilder::new, add, texts());
            case REGROUPED ->
                in.selectKey((key, value) -> value + key)
                        .toTable()
                        .groupBy((key, value) -> KeyValue.pair(key.substring(0, 1), value))
                        .aggregate(StringBuilder::new, add, (key, value, text) -> text.append('-'), texts());
            case JOINED -> {
                KTable<String, StringBuilder> table = in.groupByKey().aggregate(StringBuilder::new, add, texts());
                in.join(table, (value, text) -> text.toString()).to("out");
                yield table;
            }
            case SUPPRESSED ->
                in.groupByKey()
                        .windowedBy(TUMBLING)
                        .aggregate(StringBuilder::new, add, texts())
                        .suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded()));
            case WITHOUT_TIMESTAMPS ->
                in.groupByKey()
                        .aggregate(
                                StringBuilder::new,
                                add,
                                Materialized.<String, StringBuilder>as(Stores.persistentKeyValueStore("texts"))
                                        .withValueSerde(serde(StringBuilder::toString, StringBuilder::new)));
        };
    }

    @Test
    void onRequest_onlyTheFirstAndLastValueOfATransactionAreSerialized() {
        appendTo(texts());

        assertThat(run(true, "a", "b", "c", "d")).containsExactly("k=abcd@3");
        assertThat(written).containsExactly("a", "abcd");
        assertThat(read).containsExactly("a");
    }

    @Test
    void growingAggregate_isWrittenWheneverItsUpdatesHaveDoubled() {
        appendTo(texts());

        run(true, Collections.nCopies(70, "a").toArray(String[]::new));

        assertThat(written).extracting(String::length).containsExactly(1, 16, 32, 64, 70);
    }

    @Test
    void serializerFailsAtTheCommit_taskFailsAlthoughTheHandlerContinues() {
        appendTo(Materialized.with(
                null,
                serde(
                        text -> {
                            checkArgument(text.length() < 3, "too long");
                            return text.toString();
                        },
                        StringBuilder::new)));

        assertThat(run(false, "a", "b", "c")).containsExactly("k=ab@1");
        assertThatThrownBy(() -> run(true, "a", "b", "c"))
                .hasStackTraceContaining("too long; mend its serde, or turn dsl.aggregates.as.objects off");
    }

    @Test
    void processorThatSharesTheStore_seesEachUpdate() {
        List<String> seen = new ArrayList<>();
        appendTo(texts())
                .process(
                        () -> new ContextualProcessor<String, String, Void, Void>() {
                            @Override
                            public void process(Record<String, String> record) {
                                TimestampedKeyValueStore<String, StringBuilder> store =
                                        context().getStateStore("texts");
                                seen.add(store.get("k").value().toString());
                            }
                        },
                        "texts");

        run(true, "a", "b", "c");

        assertThat(seen).containsExactly("a", "ab", "abc");
    }

    @Test
    void byDefault_unchangedImmutableAggregateIsDeserializedOnce() {
        reduce(Comparators::max, text -> text);

        assertThat(run(false, "c", "a", "b", "d", "a", "b")).containsExactly("k=d@5");
        assertThat(read).containsExactly("c", "d");
    }

    @Test
    void byDefault_reducerSeesWhatALossySerdeHasKept() {
        List<String> seen = new ArrayList<>();
        reduce(
                (text, value) -> {
                    seen.add(text);
                    return text + value;
                },
                text -> text.replace("x", ""));

        assertThat(run(false, "a", "x", "x", "b", "x")).containsExactly("k=ab@4");
        assertThat(seen).containsExactly("a", "a", "a", "ab");
    }

    private void reduce(Reducer<String> reducer, Function<String, String> write) {
        builder.<String, String>stream("in")
                .groupByKey()
                .reduce(reducer, Materialized.with(null, serde(write, text -> text)))
                .toStream()
                .to("out", Produced.valueSerde(Serdes.String()));
    }

    private KStream<String, String> appendTo(Materialized<String, StringBuilder, KeyValueStore<Bytes, byte[]>> store) {
        KStream<String, String> in = builder.stream("in");
        in.groupByKey()
                .aggregate(StringBuilder::new, (key, value, text) -> text.append(value), store)
                .toStream()
                .mapValues(text -> text.toString())
                .to("out");
        return in;
    }

    /** Pipes values of one key in one transaction. */
    private List<String> run(boolean asObjects, String... values) {
        try (var driver = driver(builder, asObjects)) {
            var input = driver.createInputTopic("in", new StringSerializer(), new StringSerializer());
            IntStream.range(0, values.length).forEach(index -> input.pipeInput("k", values[index], index));
            driver.commit();
            return records(driver, "out");
        }
    }

    private static List<String> records(TopologyTestDriver driver, String topic) {
        return driver
                .createOutputTopic(topic, new BytesDeserializer(), new StringDeserializer())
                .readRecordsToList()
                .stream()
                .map(record ->
                        record.key() + "=" + record.value() + "@" + (record.value() == null ? "" : record.timestamp()))
                .toList();
    }

    private <S extends StateStore> Materialized<String, StringBuilder, S> texts() {
        return Materialized.<String, StringBuilder, S>as("texts")
                .withValueSerde(serde(StringBuilder::toString, StringBuilder::new));
    }

    private <A> Serde<A> serde(Function<A, String> write, Function<String, A> parse) {
        return Serdes.serdeFrom(
                (topic, aggregate) -> {
                    written.add(write.apply(aggregate));
                    return Iterables.getLast(written).getBytes(UTF_8);
                },
                (topic, bytes) -> {
                    read.add(new String(bytes, UTF_8));
                    return parse.apply(Iterables.getLast(read));
                });
    }

    private static TopologyTestDriver driver(StreamsBuilder builder, boolean asObjects) {
        var settings = new Properties();
        settings.put("application.id", "app");
        settings.put("dsl.aggregates.as.objects", asObjects);
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        settings.put("dsl.store.suppliers.class", BuiltInDslStoreSuppliers.InMemoryDslStoreSuppliers.class);
        settings.put("processing.exception.handler", LogAndContinueProcessingExceptionHandler.class);
        var driver = new TopologyTestDriver(builder.build(settings), settings);
        driver.commitByHand();
        return driver;
    }
}
