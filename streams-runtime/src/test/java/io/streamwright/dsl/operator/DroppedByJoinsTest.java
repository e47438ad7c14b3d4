package io.streamwright.dsl.operator;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.GlobalKTable;
import io.streamwright.kstream.JoinWindows;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Produced;
import io.streamwright.kstream.StreamJoined;
import io.streamwright.kstream.ValueJoiner;
import io.streamwright.testing.TestInputTopic;
import io.streamwright.testing.TopologyTestDriver;
import io.streamwright.testing.Warnings;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.stream.Stream;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Every join counts the records that it drops for a null key or value, and logs their positions. */
final class DroppedByJoinsTest {
    private static final Serde<String> TEXT = Serdes.String();
    private static final ValueJoiner<String, String, String> BOTH = (left, right) -> left + "+" + right;
    private static final JoinWindows WINDOWS = JoinWindows.ofTimeDifferenceWithNoGrace(Duration.ofMillis(10));

    /** Joins the stream of the topic "in" with what is on the topic "other". */
    @FunctionalInterface
    interface Join {
        KStream<String, String> of(StreamsBuilder builder, KStream<String, String> in);
    }

    static Stream<Arguments> joins() {
        String unmatched = "null=n+null";
        return Stream.of(
                join("table, inner", (builder, in) -> in.join(table(builder), BOTH), 2),
                join("table, left", (builder, in) -> in.leftJoin(table(builder), BOTH), 1, unmatched),
                join(
                        "table, left, key taken away",
                        (builder, in) ->
                                in.<String>selectKey((key, value) -> null).leftJoin(table(builder), BOTH),
                        1,
                        unmatched,
                        "null=v+null"),
                join("global table, inner", (builder, in) -> in.join(global(builder), (key, value) -> key, BOTH), 2),
                join(
                        "global table, left",
                        (builder, in) -> in.leftJoin(global(builder), (key, value) -> key, BOTH),
                        1,
                        unmatched),
                join("stream, inner", (builder, in) -> in.join(other(builder), BOTH, WINDOWS, joined()), 2),
                join(
                        "stream, left",
                        (builder, in) -> in.leftJoin(other(builder), BOTH, WINDOWS, joined()),
                        1,
                        unmatched),
                join(
                        "stream, outer",
                        (builder, in) -> in.outerJoin(other(builder), BOTH, WINDOWS, joined()),
                        1,
                        unmatched),
                join("stream, right of left", (builder, in) -> other(builder).leftJoin(in, BOTH, WINDOWS, joined()), 2),
                join(
                        "stream, right of outer",
                        (builder, in) -> other(builder).outerJoin(in, BOTH, WINDOWS, joined()),
                        1,
                        "null=null+n"));
    }

    private static Arguments join(String name, Join join, int dropped, String... results) {
        return Arguments.of(name, join, dropped, List.of(results));
    }

    private static KTable<String, String> table(StreamsBuilder builder) {
        return builder.table("other", Consumed.with(TEXT, TEXT));
    }

    private static GlobalKTable<String, String> global(StreamsBuilder builder) {
        return builder.globalTable("other", Consumed.with(TEXT, TEXT));
    }

    private static KStream<String, String> other(StreamsBuilder builder) {
        return builder.stream("other", Consumed.with(TEXT, TEXT));
    }

    private static StreamJoined<String, String, String> joined() {
        return StreamJoined.with(TEXT, TEXT, TEXT);
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("joins")
    void recordsWithoutResult_areCounted(String name, Join join, int dropped, List<String> results) {
        StreamsBuilder builder = new StreamsBuilder();
        join.of(builder, builder.stream("in", Consumed.with(TEXT, TEXT))).to("out", Produced.with(TEXT, TEXT));
        Properties settings = new Properties();
        settings.put("application.id", "app");
        settings.put("bootstrap.servers", "memory:unused");
        settings.put("default.key.serde", Serdes.StringSerde.class);
        settings.put("default.value.serde", Serdes.StringSerde.class);
        try (TopologyTestDriver driver = new TopologyTestDriver(builder.build(), settings)) {
            TestInputTopic<String, String> in =
                    driver.createInputTopic("in", new StringSerializer(), new StringSerializer());
            in.pipeInput(null, "n", 1);
            in.pipeInput("k", null, 2);
            in.pipeInput("k", "v", 3);

            List<String> written = driver
                    .createOutputTopic("out", new StringDeserializer(), new StringDeserializer())
                    .readKeyValuesToList()
                    .stream()
                    .map(record -> record.key + "=" + record.value)
                    .filter(record ->
                            !record.startsWith("k=")) // the valid record's unmatched result, if it is emitted at once
                    .toList();
            assertThat(written).isEqualTo(results);
            assertThat(droppedRecords(driver)).isEqualTo(dropped);
        }
    }

    private static double droppedRecords(TopologyTestDriver driver) {
        return driver.metrics().entrySet().stream()
                .filter(metric -> metric.getKey().name().equals("dropped-records-total"))
                .mapToDouble(metric -> (Double) metric.getValue().metricValue())
                .sum();
    }

    @Test
    void droppedRecord_isLoggedWithItsPosition() {
        var builder = new StreamsBuilder();
        builder.stream("in", Consumed.with(TEXT, TEXT)).groupByKey().count();
        try (var driver = new TopologyTestDriver(builder.build())) {
            var in = driver.createInputTopic("in", new StringSerializer(), new StringSerializer());

            List<String> warnings = Warnings.of(AggregateStream.class, () -> in.pipeInput(null, "no key"));

            assertThat(warnings)
                    .singleElement()
                    .asString()
                    .contains("task=0_0 record dropped: ")
                    .endsWith("; topic=in partition=0 offset=0; 1 so far at this operator, not all of them logged;"
                            + " filter such records out or complete them upstream");
        }
    }
}
