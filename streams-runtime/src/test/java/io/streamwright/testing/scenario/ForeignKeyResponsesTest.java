package io.streamwright.testing.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.base.Splitter;
import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.errors.LogAndContinueProductionExceptionHandler;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.ValueJoiner;
import io.streamwright.state.Stores;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Responses of a foreign-key join whose hash differs from that of the left row. */
final class ForeignKeyResponsesTest {
    @ParameterizedTest
    @CsvSource({"false,false", "false,true", "true,false", "true,true"})
    void leftSerdeThatWritesOtherBytes_stillFollowsTheRightRow(boolean leftJoin, boolean nonce) {
        AtomicInteger prefix = new AtomicInteger();
        try (Scenario scenario = new Scenario(join(leftJoin, nonce ? prefix::incrementAndGet : prefix::get))) {
            assertThat(scenario.after("R(r,1)@1", "L(a,r)@2")).containsExactly("a=r+1@2");
            prefix.incrementAndGet();
            assertThat(scenario.after("R(r,2)@3")).containsExactly("a=r+2@3");
            prefix.incrementAndGet();
            assertThat(scenario.after("R(r,null)@4")).containsExactly(leftJoin ? "a=r+null@4" : "a=null@4");
        }
    }

    @Test
    void responseForARowThatHasChanged_isCountedOnlyByItsOperator() {
        try (Scenario scenario = new Scenario(join(false, () -> 0))) {
            scenario.after("R(r,1)@1", "R(s,2)@1");
            scenario.driver().commitByHand();
            scenario.after("L(a,r)@2", "L(a,s)@3");
            scenario.driver().commit();

            assertThat(scenario.results()).containsExactly("a=s+2@3");
            assertThat(scenario.dropped()).isZero();
            assertThat(scenario.driver().metrics().keySet())
                    .anyMatch(name -> "superseded".equals(name.tags().get("reason")));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"r s", "r s t", "r s t r s", "r r s s", "r missing"})
    void handlerMaySkipButNothingFails_resultsAreThoseOfTheDefaultHandler(String foreignKeys) {
        for (boolean leftJoin : List.of(false, true)) {
            assertThat(resultsOfBacklog(
                            leftJoin,
                            foreignKeys,
                            StreamsConfig.PRODUCTION_EXCEPTION_HANDLER_CLASS_CONFIG,
                            LogAndContinueProductionExceptionHandler.class.getName()))
                    .isEqualTo(resultsOfBacklog(leftJoin, foreignKeys));
        }
    }

    private static List<String> resultsOfBacklog(boolean leftJoin, String foreignKeys, String... settings) {
        try (Scenario scenario = new Scenario(join(leftJoin, () -> 0), settings)) {
            scenario.after("R(r,1)@1", "R(s,2)@1", "R(t,3)@1");
            scenario.driver().commitByHand();
            Splitter.on(' ').split(foreignKeys).forEach(key -> scenario.after("L(a," + key + ")@2"));
            scenario.driver().commitEachRecord();
            List<String> results = new ArrayList<>(scenario.results());
            results.addAll(scenario.after("R(s,2)@3", "R(t,4)@4"));
            return results;
        }
    }

    @Test
    @Tag("slow")
    void backlogOfStaleResponses_repeatsFewResults() {
        int rows = 600;
        try (Scenario scenario = new Scenario(join(false, () -> 0))) {
            scenario.after("R(r,1)@1", "R(s,2)@1", "R(t,3)@1");
            scenario.driver().commitByHand();
            for (String foreignKey : List.of("r", "s", "t")) {
                scenario.after(IntStream.range(0, rows)
                        .mapToObj(row -> "L(" + row + "," + foreignKey + ")@2")
                        .toArray(String[]::new));
            }
            scenario.driver().commitEachRecord();

            List<String> results = scenario.results();
            assertThat(Set.copyOf(results)).hasSize(rows).allMatch(result -> result.endsWith("=t+3@2"));
            assertThat(results).hasSizeLessThan(rows + rows / 10);
        }
    }

    @Test
    void rowMovesToAMissingKeyAndIsDeletedAtOnce_getsOneTombstone() {
        try (Scenario scenario = new Scenario(join(false, () -> 0))) {
            scenario.after("R(r,1)@1", "L(a,r)@2");
            scenario.driver().commitByHand();
            scenario.after("L(a,missing)@3", "L(a,null)@4");
            scenario.driver().commit();

            assertThat(scenario.results()).containsExactly("a=null@3");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void updatedRowWhoseSerdeThenWritesOtherBytes_stillFollowsTheRightRow(boolean leftJoin) {
        AtomicInteger prefix = new AtomicInteger();
        try (Scenario scenario = new Scenario(join(leftJoin, prefix::get))) {
            scenario.after("R(r,1)@1", "R(s,2)@1", "L(a,r)@2", "L(a,s)@3");
            prefix.set(1);
            assertThat(scenario.after("R(s,3)@4")).containsExactly("a=s+3@4");
            prefix.set(0);
            assertThat(scenario.after("R(s,4)@5")).containsExactly("a=s+4@5");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 6})
    void skippedSubscription_laterUpdatesOfTheRightRowStillArrive(int minutes) {
        var failsOnce = new AtomicBoolean();
        Serde<String> foreignKeys = Serdes.serdeFrom(
                (topic, key) -> {
                    if (topic.endsWith("-topic") && failsOnce.getAndSet(false)) {
                        throw new SerializationException("planted");
                    }
                    return key.getBytes(StandardCharsets.UTF_8);
                },
                (topic, bytes) -> new String(bytes, StandardCharsets.UTF_8));
        Consumer<StreamsBuilder> join = builder -> builder.<String, String>table("L")
                .join(
                        builder.table("R", Consumed.with(foreignKeys, Serdes.String())),
                        value -> value.substring(0, 1),
                        (one, other) -> one + "+" + other)
                .toStream()
                .to("out");
        try (Scenario scenario = new Scenario(
                join,
                StreamsConfig.PRODUCTION_EXCEPTION_HANDLER_CLASS_CONFIG,
                LogAndContinueProductionExceptionHandler.class.getName())) {
            scenario.after("R(r,1)@1", "L(a,r1)@2");
            failsOnce.set(true);
            assertThat(scenario.after("L(a,r2)@3")).isEmpty();
            scenario.afterWaiting(Duration.ofMinutes(minutes));

            assertThat(scenario.after("R(r,2)@4")).containsExactly("a=r2+2@4");
            assertThat(scenario.after("R(r,2)@5")).containsExactly("a=r2+2@5");
        }
    }

    @Test
    void nullForeignKeysAndOlderVersions_areNotDroppedRecords() {
        try (Scenario scenario = new Scenario(builder -> {
            KTable<String, String> left = builder.table(
                    "L", Materialized.as(Stores.persistentVersionedKeyValueStore("left", Duration.ofHours(1))));
            left.join(builder.<String, String>table("R"), value -> null, String::concat);
            left.groupBy(KeyValue::pair).count();
            left.toStream()
                    .join(builder.<String, String>globalTable("G"), (key, value) -> null, (one, other) -> one + other);
        })) {
            scenario.after("L(a,new)@5", "L(a,old)@2");

            assertThat(scenario.dropped()).isZero();
        }
    }

    private static Consumer<StreamsBuilder> join(boolean leftJoin, IntSupplier prefix) {
        Serde<String> prefixed = Serdes.serdeFrom(
                (topic, value) -> (prefix.getAsInt() + ":" + value).getBytes(StandardCharsets.UTF_8),
                (topic, bytes) -> new String(bytes, StandardCharsets.UTF_8).replaceFirst(".*:", ""));
        return builder -> {
            KTable<String, String> left = builder.table("L", Consumed.with(Serdes.String(), prefixed));
            KTable<String, String> right = builder.table("R");
            ValueJoiner<String, String, String> both = (one, other) -> one + "+" + other;
            (leftJoin ? left.leftJoin(right, value -> value, both) : left.join(right, value -> value, both))
                    .toStream()
                    .to("out");
        };
    }
}
