package io.streamwright.testing.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.ValueJoiner;
import io.streamwright.state.Stores;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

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
