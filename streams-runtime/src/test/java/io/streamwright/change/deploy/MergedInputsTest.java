package io.streamwright.change.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.StreamsBuilder;
import io.streamwright.errors.TopologyException;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.runtime.AppHarness;
import io.streamwright.runtime.InMemoryTempDir;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class MergedInputsTest {
    @TempDir(factory = InMemoryTempDir.class)
    Path directory;

    private final StreamsBuilder builder = new StreamsBuilder();
    private AppHarness harness;

    @BeforeEach
    void open() {
        harness = new AppHarness(directory);
        harness.createTopic("two", 2);
        harness.createTopic("three", 3);
    }

    @AfterEach
    void close() {
        harness.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"merge", "list", "pattern", "windows", "table"})
    void newAggregationOverUnequalTopics_isRefusedBeforeTopicsAreCreated(String shape) {
        switch (shape) {
            case "merge" -> count(merged());
            case "list" -> count(builder.stream(List.of("two", "three")));
            case "pattern" -> count(builder.stream(Pattern.compile("two|three")));
            case "windows" ->
                merged().groupByKey()
                        .windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofMinutes(1)))
                        .count();
            default -> merged().toTable(Materialized.as("rows"));
        }

        assertThatThrownBy(() -> harness.runToEnd(builder.build()))
                .isInstanceOf(TopologyException.class)
                .hasMessageContainingAll("{three=3, two=2}", "repartition()");
        assertThat(harness.log().topics().names()).containsOnly("two", "three");
    }

    @Test
    void repartitionedMerge_countsEachKeyInOneTask() throws InterruptedException {
        List.of("two", "three").forEach(topic -> harness.write(topic, "a", "1"));
        count(merged().repartition());

        harness.runToEnd(builder.build());

        assertThat(harness.read("out")).endsWith("a=2@0");
    }

    @Test
    void aggregationThatHasAChangelog_keepsRunning() throws InterruptedException {
        harness.createTopic("app-counts-changelog", 3);
        harness.write("two", "a", "1");
        count(merged());

        harness.runToEnd(builder.build());

        assertThat(harness.read("out")).containsExactly("a=1@0");
    }

    private KStream<String, String> merged() {
        return builder.<String, String>stream("two").merge(builder.stream("three"));
    }

    private static void count(KStream<String, String> stream) {
        stream.groupByKey()
                .count(Materialized.as("counts"))
                .toStream()
                .mapValues(count -> count.toString())
                .to("out");
    }
}
