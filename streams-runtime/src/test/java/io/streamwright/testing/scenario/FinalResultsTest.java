package io.streamwright.testing.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.Aggregator;
import io.streamwright.kstream.KGroupedStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.SessionWindows;
import io.streamwright.kstream.SlidingWindows;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.kstream.Windowed;
import io.streamwright.state.SessionStore;
import io.streamwright.state.Stores;
import java.time.Duration;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A window has one final result, and a record is in one final session. */
final class FinalResultsTest {
    private static final Duration TEN = Duration.ofMillis(10);
    private static final SessionWindows SESSIONS = SessionWindows.ofInactivityGapWithNoGrace(TEN);

    @ParameterizedTest
    @EnumSource
    void recordInTheLastMillisecondOfASlidingWindow_isInItsOnlyFinal(Finals finals) {
        try (Scenario scenario = new Scenario(builder -> Finals.write(finals.count(
                Finals.grouped(builder, "S").windowedBy(SlidingWindows.ofTimeDifferenceWithNoGrace(TEN)))))) {
            assertThat(scenario.after("S(a,x)@10", "S(a,x)@10", "S(z,x)@100")).containsExactly("a[0,10]=2@10");
        }
    }

    @Test
    void recordInTheLastMillisecondOfASession_isInItsOnlyFinal() {
        try (Scenario scenario = new Scenario(builder -> Finals.write(Finals.suppress(
                Finals.grouped(builder, "S").windowedBy(SESSIONS).count())))) {
            assertThat(scenario.after("S(a,x)@10", "S(z,x)@20", "S(a,x)@10", "S(z,x)@100"))
                    .containsExactly("a[10,10]=2@10", "z[20,20]=1@20");
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void closedSessionThatIsStillStored_isNotMergedIntoAnotherFinal(boolean cogrouped) {
        Materialized<String, String, SessionStore<Bytes, byte[]>> store =
                Materialized.as(Stores.inMemorySessionStore("sessions", Duration.ofDays(1)));
        try (Scenario scenario = new Scenario(builder -> {
            KGroupedStream<String, String> records = Finals.grouped(builder, "S");
            Aggregator<String, String, String> append = (key, value, all) -> all + value;
            Finals.write(Finals.suppress(
                    cogrouped
                            ? records.cogroup(append).windowedBy(SESSIONS).aggregate(() -> "", append::apply, store)
                            : records.windowedBy(SESSIONS).reduce(String::concat, store)));
        })) {
            assertThat(scenario.after("S(a,1)@10", "S(z,2)@25", "S(a,3)@18", "S(z,4)@100"))
                    .containsExactly("a[10,10]=1@10", "a[18,18]=3@18", "z[25,25]=2@25");
        }
    }

    @Test
    void suppressedJoin_waitsForItsSlowerSide() {
        try (Scenario scenario = new Scenario(FinalResultsTest::suppressedJoin)) {
            assertThat(scenario.after("L(a,x)@1", "L(a,x)@50", "R(a,x)@2", "R(a,x)@3"))
                    .isEmpty();
            assertThat(scenario.after("R(z,x)@10")).containsExactly("a[0,10]=1+2@3");
        }
    }

    @Test
    void suppressedJoin_stopsWaitingForAnIdleSideAndDropsItsLateUpdates() {
        try (Scenario scenario = new Scenario(FinalResultsTest::suppressedJoin)) {
            scenario.after("L(a,x)@1");
            scenario.afterWaiting(Duration.ofMinutes(1));
            assertThat(scenario.after("L(a,x)@50")).containsExactly("a[0,10]=1+null@1");
            scenario.driver().crash();
            scenario.driver().restart();

            assertThat(scenario.after("R(a,x)@2", "R(a,x)@50")).isEmpty();
            assertThat(scenario.dropped()).isEqualTo(1);
        }
    }

    private static void suppressedJoin(StreamsBuilder builder) {
        Finals.write(Finals.suppress(
                counts(builder, "L").leftJoin(counts(builder, "R"), (left, right) -> left + "+" + right)));
    }

    private static KTable<Windowed<String>, Long> counts(StreamsBuilder builder, String topic) {
        return Finals.grouped(builder, topic)
                .windowedBy(TimeWindows.ofSizeWithNoGrace(TEN))
                .count(Materialized.as(Stores.inMemoryWindowStore(topic, Duration.ofDays(1), TEN, false)));
    }
}
