package io.streamwright.task.fault;

import static io.streamwright.task.fault.SkippingApp.failIf;
import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TableJoined;
import io.streamwright.log.client.DeadLetterHeaders;
import io.streamwright.state.KeyValueStore;
import io.streamwright.testing.TestInputTopic;
import io.streamwright.testing.Warnings;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A skipped update of a table can be replayed, or a warning names the stores that lack it. */
final class SkippedUpdatesTest {
    private final StreamsBuilder builder = new StreamsBuilder();
    private boolean isBroken;

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void subscriptionAndSomeRenewalsAreSkipped_resultFollowsTheNextPrice(int skippedRenewals) {
        builder.<String, String>table("in")
                .join(
                        builder.<String, String>table("prices"),
                        (String order) -> "tea",
                        (order, price) -> order + " at " + price,
                        TableJoined.with(null, (topic, key, value, partitions) -> {
                            failIf(isBroken);
                            return Optional.empty();
                        }))
                .toStream()
                .to("out");
        try (var app = new SkippingApp(builder, "record")) {
            TestInputTopic<String, String> prices =
                    app.driver.createInputTopic("prices", new StringSerializer(), new StringSerializer());
            prices.pipeInput("tea", "5");
            app.pipe("ann=one");
            isBroken = true;
            app.pipe("ann=two");
            IntStream.range(0, skippedRenewals).forEach(price -> prices.pipeInput("tea", "" + price));
            isBroken = false;

            prices.pipeInput("tea", "7");

            assertThat(app.read("out")).endsWith("ann=two at 7");
        }
    }

    @Test
    void selectorFailsBeforeAnAggregationWithoutNotes_warnsOnce_andDeadLetterHasBothValues() {
        builder.<String, String>table("in")
                .groupBy((key, value) -> KeyValue.pair("all", checked(value)))
                .count(Materialized.<String, Long, KeyValueStore<Bytes, byte[]>>as("derived")
                        .withLoggingDisabled());
        try (var app = new SkippingApp(builder, "record")) {
            assertThat(warningsOf(app))
                    .singleElement()
                    .asString()
                    .contains("stores [derived]", "until its dead letter is replayed");

            assertThat(app.records("dead")
                            .get(0)
                            .headers()
                            .lastHeader(DeadLetterHeaders.OLD_VALUE)
                            .value())
                    .asString()
                    .isEqualTo("good");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "join, until the row changes again",
        "no cache, until the row changes again",
        "suppression, until the row changes again",
        "join with itself, no replay can repeat",
        "mapper, no replay can repeat",
        "other branch, no replay can repeat"
    })
    void updateIsSkipped_warningNamesTheStoreOnce(String kind, String remedy) {
        KTable<String, String> rows = builder.table("in", Materialized.as("rows"));
        switch (kind) {
            case "join" -> count(rows.leftJoin(builder.table("other"), (left, right) -> left));
            case "join with itself" -> count(rows.leftJoin(rows.filter((key, value) -> true), (left, right) -> left));
            case "mapper" -> rows.mapValues(SkippedUpdatesTest::checked, Materialized.as("derived"));
            case "other branch" -> {
                rows.mapValues(value -> value, Materialized.as("derived"));
                rows.toStream().foreach((key, value) -> checked(value));
            }
            case "suppression" ->
                count(rows.suppress(Suppressed.untilTimeLimit(Duration.ZERO, Suppressed.BufferConfig.unbounded())));
            default -> count(rows);
        }
        try (var app = kind.equals("no cache")
                ? new SkippingApp(builder, "step", Map.of("statestore.cache.max.bytes", 0))
                : new SkippingApp(builder, "record")) {
            assertThat(warningsOf(app)).singleElement().asString().contains("stores [derived]", remedy);
        }
    }

    @Test
    void failureInAStreamOfTheTable_namesNoStore() {
        KTable<String, String> rows = builder.table("in");
        rows.groupBy(KeyValue::pair).count();
        rows.toStream()
                .mapValues(SkippedUpdatesTest::checked)
                .toTable()
                .groupBy(KeyValue::pair)
                .count();
        try (var app = new SkippingApp(builder, "record")) {
            assertThat(warningsOf(app)).isEmpty();
        }
    }

    @Test
    void updateFailsBeforeAnOutput_warningNamesTheTopic() {
        builder.<String, String>table("in", Materialized.as("rows"))
                .mapValues(SkippedUpdatesTest::checked)
                .toStream()
                .to("out");
        try (var app = new SkippingApp(builder, "record")) {
            assertThat(warningsOf(app)).singleElement().asString().contains("topics [out]");
        }
    }

    private static List<String> warningsOf(SkippingApp app) {
        return Warnings.of("io.streamwright.change.replay.TaskSkips", () -> app.pipe("ann=good", "ann=bad", "bob=bad"));
    }

    private static void count(KTable<String, String> rows) {
        rows.groupBy((key, value) -> KeyValue.pair("all", checked(value))).count(Materialized.as("derived"));
    }

    private static String checked(String value) {
        failIf(value.equals("bad"));
        return value;
    }
}
