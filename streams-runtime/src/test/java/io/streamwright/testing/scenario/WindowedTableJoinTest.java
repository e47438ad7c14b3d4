package io.streamwright.testing.scenario;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.TimeWindowedKStream;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.kstream.ValueJoiner;
import io.streamwright.state.Stores;
import io.streamwright.state.WindowStore;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Joins find the windows of a table after they have closed. */
final class WindowedTableJoinTest {
    private static final long MINUTE_MS = 60_000;
    private static final TimeWindows MINUTES = TimeWindows.ofSizeWithNoGrace(Duration.ofMinutes(1));
    private static final ValueJoiner<Object, Object, String> BOTH = (left, right) -> left + "+" + right;

    @ParameterizedTest
    @CsvSource({"SUPPRESSED,0", "SUPPRESSED,61", "ON_WINDOW_CLOSE,0", "ON_WINDOW_CLOSE,61"})
    void joinOfFinalResults_hasOneRowPerWindowWhateverTheLag(Finals finals, int lagRecords) {
        try (Scenario scenario = new Scenario(builder ->
                Finals.write(finals.count(minutes(builder, "L")).join(finals.count(minutes(builder, "R")), BOTH)))) {
            List<String> results = new ArrayList<>();
            for (int index = 0; index <= 60 + lagRecords; index++) {
                if (index <= 60) {
                    results.addAll(scenario.after("L(a,x)@" + index * 20_000));
                }
                if (index >= lagRecords) {
                    results.addAll(scenario.after("R(a,x)@" + (index - lagRecords) * 20_000));
                }
            }

            assertThat(results).hasSize(20).doesNotHaveDuplicates().allMatch(row -> row.contains("=3+3@"));
        }
    }

    @Test
    void windowsKeptForALaggingSide_areRestoredAndExpireOnceItHasCaughtUp() {
        Duration minute = Duration.ofMinutes(1);
        try (Scenario scenario = new Scenario(builder -> Finals.write(minutes(builder, "L")
                .count(Materialized.as(Stores.inMemoryWindowStore("left", minute, minute, false)))
                .join(minutes(builder, "R").count(), BOTH)))) {
            scenario.after("L(a,x)@0", "L(a,x)@" + 10 * MINUTE_MS);
            scenario.driver().crash();
            scenario.driver().restart();
            assertThat(scenario.after("R(a,x)@1")).containsExactly("a[0,60000]=1+1@1");

            scenario.after("R(a,x)@" + 10 * MINUTE_MS, "L(a,x)@" + 11 * MINUTE_MS);
            WindowStore<String, Long> left = scenario.driver().getWindowStore("left");
            assertThat(left.fetch("a", 0)).isNull();
            assertThat(left.fetch("a", 10 * MINUTE_MS)).isEqualTo(1);
        }
    }

    @ParameterizedTest
    @EnumSource
    void streamOfFinalResults_findsTheClosedWindowOfATable(Finals finals) {
        try (Scenario scenario = new Scenario(builder -> Finals.write(finals.count(minutes(builder, "L"))
                .toStream()
                .join(finals.count(minutes(builder, "R")), BOTH)
                .toTable()))) {
            assertThat(scenario.after("L(a,x)@0", "R(a,x)@0", "R(a,x)@600000", "L(a,x)@600000"))
                    .containsExactly("a[0,60000]=1+1@0");
        }
    }

    @ParameterizedTest
    @EnumSource
    void foreignKeyJoinOfFinalResults_findsTheClosedWindow(Finals finals) {
        try (Scenario scenario = new Scenario(builder -> Finals.write(finals.count(minutes(builder, "L"))
                .join(builder.<String, String>table("R"), (key, count) -> key.key(), BOTH)))) {
            assertThat(scenario.after("R(a,Ann)@0", "L(a,x)@0", "L(a,x)@600000"))
                    .containsExactly("a[0,60000]=1+Ann@0");
        }
    }

    @Test
    void emissionThatSpansTransactions_hidesItsRemainingRowsFromAJoin() {
        List<String> keys =
                IntStream.range(0, 25_000).mapToObj(Integer::toString).toList();
        try (Scenario scenario = new Scenario(
                builder -> {
                    TimeWindowedKStream<String, String> windows = builder.<String, String>stream("S")
                            .flatMapValues(value -> value.equals("all") ? keys : List.of(value))
                            .groupBy((key, value) -> value)
                            .windowedBy(MINUTES);
                    Finals.write(Finals.ON_WINDOW_CLOSE.count(windows).join(windows.count(), BOTH));
                },
                StreamsConfig.STATESTORE_CACHE_MAX_BYTES_CONFIG,
                "10485760",
                StreamsConfig.TOPOLOGY_OPTIMIZATION_CONFIG,
                "all")) {
            scenario.driver().commitByHand();
            scenario.after("S(a,all)@0", "S(a,z)@600000");
            scenario.driver().commit();

            List<String> results = scenario.results();
            assertThat(results.size()).isEqualTo(keys.size());
            assertThat(Set.copyOf(results).size()).isEqualTo(keys.size());
        }
    }

    private static TimeWindowedKStream<String, String> minutes(StreamsBuilder builder, String topic) {
        return Finals.grouped(builder, topic).windowedBy(MINUTES);
    }
}
