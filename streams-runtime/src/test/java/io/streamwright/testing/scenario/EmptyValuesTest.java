package io.streamwright.testing.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.JoinWindows;
import io.streamwright.kstream.Joined;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.SessionWindows;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.state.Stores;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A key or value that serializes to no bytes counts as any other. */
final class EmptyValuesTest {
    private static final Duration TIME = Duration.ofMillis(10);

    enum Operator {
        FOREIGN_KEY_JOIN,
        LEFT_FOREIGN_KEY_JOIN,
        REGROUPING,
        SUPPRESSION,
        STREAM_JOIN,
        VERSIONED_JOIN,
        WINDOWS,
        SESSIONS
    }

    @ParameterizedTest
    @EnumSource
    void emptyText_hasTheResultsOfAnyOtherText(Operator operator) {
        List<String> expected = run(operator, "#").stream()
                .map(result -> result.replace("#", ""))
                .toList();

        assertThat(run(operator, "")).isNotEmpty().isEqualTo(expected);
    }

    @Test
    void emptyRightValue_addsNoHeaderToTheResult() {
        try (var scenario = new Scenario(
                builder -> results(Operator.FOREIGN_KEY_JOIN, builder).to("joined"))) {
            scenario.after("R(r,)@1", "L(a,r)@2");

            var result = scenario.driver()
                    .createOutputTopic("joined", new StringDeserializer(), new StringDeserializer())
                    .readRecord();
            assertThat(result.value()).isEqualTo("r+");
            assertThat(result.headers()).isEmpty();
        }
    }

    private static List<String> run(Operator operator, String text) {
        List<String> results = new ArrayList<>();
        try (var scenario = new Scenario(builder -> results(operator, builder).to("out"))) {
            for (String record : List.of(
                    "R(#,#)@1",
                    "L(#,#)@2",
                    "L(a,#)@3",
                    "R(#,x)@20",
                    "L(#,#)@21",
                    "R(#,#)@22",
                    "L(a,x)@40",
                    "R(#,null)@41",
                    "L(#,null)@60",
                    "L(z,z)@90")) {
                results.addAll(scenario.after(record.replace("#", text)));
            }
        }
        return results;
    }

    private static KStream<String, String> results(Operator operator, StreamsBuilder builder) {
        KStream<String, String> left = builder.stream("L");
        KStream<String, String> right = builder.stream("R");
        return switch (operator) {
            case FOREIGN_KEY_JOIN ->
                left.toTable()
                        .join(right.toTable(), value -> value, EmptyValuesTest::both)
                        .toStream();
            case LEFT_FOREIGN_KEY_JOIN ->
                left.toTable()
                        .leftJoin(right.toTable(), value -> value, EmptyValuesTest::both)
                        .toStream();
            case REGROUPING -> regrouped(left.toTable());
            case SUPPRESSION ->
                regrouped(
                        left.toTable().suppress(Suppressed.untilTimeLimit(TIME, Suppressed.BufferConfig.unbounded())));
            case STREAM_JOIN ->
                left.outerJoin(right, EmptyValuesTest::both, JoinWindows.ofTimeDifferenceWithNoGrace(TIME));
            case VERSIONED_JOIN ->
                left.leftJoin(
                        right.toTable(Materialized.as(
                                Stores.persistentVersionedKeyValueStore("versions", Duration.ofHours(1)))),
                        EmptyValuesTest::both,
                        Joined.<String, String, String>as("join").withGracePeriod(TIME));
            case WINDOWS ->
                left.merge(right)
                        .groupByKey()
                        .windowedBy(TimeWindows.ofSizeWithNoGrace(TIME))
                        .reduce(EmptyValuesTest::both)
                        .toStream((key, value) -> key.toString());
            case SESSIONS ->
                left.merge(right)
                        .groupByKey()
                        .windowedBy(SessionWindows.ofInactivityGapWithNoGrace(TIME))
                        .reduce(EmptyValuesTest::both)
                        .toStream((key, value) -> key.toString());
        };
    }

    private static KStream<String, String> regrouped(KTable<String, String> table) {
        return table.groupBy(KeyValue::pair)
                .reduce(EmptyValuesTest::both, (sum, old) -> sum + "-" + old)
                .toStream();
    }

    private static String both(String one, String other) {
        return one + "+" + other;
    }
}
