package io.streamwright.replay;

import static com.google.common.base.Preconditions.checkState;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.errors.LogAndContinueProcessingExceptionHandler;
import io.streamwright.errors.LogAndContinueProductionExceptionHandler;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.KGroupedTable;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.runtime.AppHarness;
import io.streamwright.runtime.InMemoryTempDir;
import io.streamwright.savepoint.Rescaling;
import io.streamwright.savepoint.Savepoints;
import io.streamwright.state.KeyValueStore;
import io.streamwright.testing.KafkaNames;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An aggregation of a table retracts only what it has added, whichever of its updates are skipped and replayed. */
final class SkippedRowsTest {
    private final Map<String, String> settings = new HashMap<>(Map.of(
            "errors.dead.letter.queue.topic.name",
            "dead",
            "processing.exception.handler",
            LogAndContinueProcessingExceptionHandler.class.getName(),
            "production.exception.handler",
            LogAndContinueProductionExceptionHandler.class.getName(),
            "dsl.store.suppliers.class",
            AppHarness.IN_MEMORY));

    private final List<String> totals = new ArrayList<>(List.of("total"));
    private final List<String> warnings = new ArrayList<>();
    private AppHarness harness;
    private String shape = "table";
    private volatile BiPredicate<String, String> fails = (function, value) -> false;

    @ParameterizedTest
    @CsvSource({"0, selector", "1, selector", "0, adder", "1, adder"})
    @KafkaNames.OddSeeds
    void rowsAreSkipped_totalFollowsTheirCorrectionsAndReplays(
            long names, String function, @TempDir(factory = InMemoryTempDir.class) Path directory) throws Exception {
        skipCorrectAndReplay(function, directory);
    }

    @ParameterizedTest
    @Tag("slow")
    @CsvSource({
        "0, mapped, mapper,",
        "1, shared mapper, mapper,",
        "0, joined, joiner,",
        "1, joined, selector,",
        "0, suppressed, selector,",
        "0, windowed, selector,",
        "0, table, serializer,",
        "0, by value, serializer,",
        "0, by value, adder,",
        "0, table, selector, topology.optimization=all",
        "0, table, selector, statestore.cache.max.bytes=0",
        "0, table, selector, statestore.cache.max.bytes=0 errors.skip.scope=step",
        "0, table, selector, statestore.cache.max.bytes=0 topology.optimization=all",
        "1, two totals, adder, errors.skip.scope=step",
        "0, two totals, adder,",
        "0, table, adder, dsl.store.format=headers",
        "0, table, selector, dsl.store.format=headers",
        "0, table, selector, dsl.store.suppliers.class=io.streamwright.state.BuiltInDslStoreSuppliers$RocksDBDslStoreSuppliers"
    })
    @KafkaNames.OddSeeds
    void rowsAreSkippedInOtherTopologies_totalFollowsToo(
            long names,
            String before,
            String function,
            String more,
            @TempDir(factory = InMemoryTempDir.class) Path directory)
            throws Exception {
        shape = before;
        Stream.ofNullable(more)
                .flatMap(all -> Stream.of(all.split(" ")))
                .map(setting -> setting.split("="))
                .forEach(setting -> settings.put(setting[0], setting[1]));
        if (before.equals("two totals")) {
            totals.add("other");
        }
        skipCorrectAndReplay(function, directory);
    }

    private void skipCorrectAndReplay(String function, Path directory) throws InterruptedException {
        try (var _ = open(directory)) {
            run("a", "1", "b", "10", "c", "7", "d", "2");
            breakFor100(function);
            run("c", "100", "d", "100", "e", "100", "f", "100");
            run("c", "5", "f", "200", "d", "100");
            assertThat(run("f", "100", "f", null))
                    .as("while the function fails")
                    .isLessThan(100);

            fails = (any, value) -> false;
            settings.put("state.dir", directory.resolve("another disk").toString());
            run("e", "3");
            replay();

            assertThat(run()).as("after the replay").isEqualTo(119);
            assertThat(run("d", "4")).isEqualTo(23);
            assertThat(warnings).noneMatch(warning -> warning.contains("rebuild"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"selector", "adder"})
    void rowIsSkippedWithoutADeadLetter_nextVersionCorrectsItWithoutAHandler(
            String function, @TempDir(factory = InMemoryTempDir.class) Path directory) throws Exception {
        settings.remove("errors.dead.letter.queue.topic.name");
        try (var _ = open(directory)) {
            breakFor100(function);
            assertThat(run("a", "1", "b", "10", "c", "100")).isEqualTo(11);

            fails = (any, value) -> false;
            settings.keySet().removeIf(name -> name.endsWith("handler"));

            assertThat(run("c", "5")).isEqualTo(16);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"selector", "subtractor"})
    void functionFailsForAllValues_deletionsAndFailedReplaysArriveOnce(
            String function, @TempDir(factory = InMemoryTempDir.class) Path directory) throws Exception {
        try (var _ = open(directory)) {
            run("a", "1", "b", "10", "c", "7");
            fails = (name, value) -> name.equals(function);
            // The deletion retracts what its row has added, and needs no selector for that.
            long undeleted = function.equals("selector") ? 0 : 10;
            assertThat(run("b", null, "c", "8")).isEqualTo(8 + undeleted);
            replay();
            assertThat(run()).isEqualTo(8 + undeleted);

            fails = (any, value) -> false;
            assertThat(run("c", "9")).isEqualTo(10 + undeleted);
            replay();

            assertThat(run()).isEqualTo(10);
        }
    }

    @Test
    void otherTableOfAJoinChangesAfterASkip_formerResultIsRetracted(
            @TempDir(factory = InMemoryTempDir.class) Path directory) throws Exception {
        shape = "joined";
        try (var _ = open(directory)) {
            harness.write("factors", "c", "2");
            run("c", "7");
            fails = (name, value) -> true;
            run("c", "8");
            harness.write("factors", "c", "3");
            assertThat(run()).isEqualTo(14);

            fails = (any, value) -> false;
            harness.write("factors", "c", "5");

            assertThat(run()).isEqualTo(40);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"selector", "adder"})
    void rowIsSkippedInARebuild_isNotSubtractedLater(
            String function, @TempDir(factory = InMemoryTempDir.class) Path directory) throws Exception {
        try (var _ = open(directory)) {
            run("a", "1", "b", "10", "c", "100");
            breakFor100(function);
            totals.set(0, "rebuilt");
            assertThat(run()).isEqualTo(11);

            fails = (any, value) -> false;

            assertThat(run("c", "5")).isEqualTo(16);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"selector", "adder"})
    void applicationIsRescaled_notesFollowTheirKeys(
            String function, @TempDir(factory = InMemoryTempDir.class) Path directory) throws Exception {
        shape = "by value";
        try (var _ = open(directory)) {
            breakFor100(function);
            run("a", "1", "b", "100", "c", "100", "d", "100", "e", "100");

            Savepoints.of(harness.settings(arguments())).rescale(Rescaling.to(5), directory);
            fails = (any, value) -> false;
            run("b", "2", "c", "3");
            replay();

            assertThat(run()).isEqualTo(206);
        }
    }

    /** The offsets of a partition have room for 16 skips, so each start restores the older ones as rows. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void restoreFromTheSourceTopicBringsSkippedRowsBack_totalFollowsTheirNextUpdates(
            boolean isReplayed, @TempDir(factory = InMemoryTempDir.class) Path directory) throws Exception {
        settings.putAll(Map.of("topology.optimization", "all", "statestore.cache.max.bytes", "0"));
        Function<List<String>, String[]> ofEachKey = values -> IntStream.range(0, 20)
                .boxed()
                .flatMap(key -> values.stream().flatMap(value -> Stream.of("k" + key, value)))
                .toArray(String[]::new);
        try (var _ = open(directory)) {
            breakFor100("selector");
            assertThat(run(ofEachKey.apply(List.of("1", "100")))).isEqualTo(20);
            fails = (any, value) -> false;
            settings.put("state.dir", directory.resolve("another disk").toString());

            if (isReplayed) {
                replay();
                assertThat(run()).isEqualTo(2_000);
            }

            assertThat(run(ofEachKey.apply(List.of("5")))).isEqualTo(100);
        }
    }

    @Test
    void noHandlerSkips_applicationHasNoFurtherTopic(@TempDir(factory = InMemoryTempDir.class) Path directory)
            throws Exception {
        settings.keySet().removeIf(name -> name.endsWith("handler"));
        try (var _ = open(directory)) {
            run("a", "1");

            assertThat(harness.log().topics().names()).noneMatch(topic -> topic.contains("skips"));
        }
    }

    private AppHarness open(Path directory) {
        harness = new AppHarness(directory);
        List.of("in", "factors", "out", "dead").forEach(topic -> harness.createTopic(topic, 1));
        return harness;
    }

    private void breakFor100(String function) {
        fails = (name, value) -> name.equals(function) && Long.parseLong(value) >= 100;
    }

    /** Processes more rows, and returns the sum of all groups, which every total must have. */
    private long run(String... rows) throws InterruptedException {
        harness.write("in", rows);
        harness.runToEnd(topology(), arguments());
        Map<String, Long> latest = new HashMap<>();
        harness.read("out", new StringDeserializer())
                .forEach(record ->
                        latest.put(record.key(), record.value() == null ? 0 : Long.parseLong(record.value())));
        List<Long> sums = totals.stream()
                .map(total -> latest.entrySet().stream()
                        .filter(group -> group.getKey().startsWith(total))
                        .mapToLong(Map.Entry::getValue)
                        .sum())
                .toList();
        assertThat(sums).containsOnly(sums.getFirst());
        return sums.getFirst();
    }

    private void replay() {
        DeadLetterQueue.of(harness.settings(arguments()))
                .withWarnings(warnings::add)
                .replay(any -> true);
    }

    private String[] arguments() {
        return settings.entrySet().stream()
                .flatMap(setting -> Stream.of(setting.getKey(), setting.getValue()))
                .toArray(String[]::new);
    }

    private Topology topology() {
        var builder = new StreamsBuilder();
        var values = Serdes.serdeFrom(
                (String topic, String value) -> pass("serializer", value).getBytes(UTF_8), new StringDeserializer());
        KGroupedTable<String, String> groups = rows(builder)
                .groupBy(
                        (key, value) ->
                                KeyValue.pair(shape.equals("by value") ? value : "all", pass("selector", value)),
                        Grouped.with("groups", Serdes.String(), values));
        for (String total : totals) {
            groups.aggregate(
                            () -> "0",
                            (key, value, sum) -> add(sum, pass("adder", value)),
                            (key, value, sum) -> add(sum, "-" + pass("subtractor", value)),
                            Materialized.<String, String, KeyValueStore<Bytes, byte[]>>as(total)
                                    .withValueSerde(Serdes.String()))
                    .toStream((group, sum) -> total + " " + group)
                    .to("out");
        }
        return builder.build(harness.settings(arguments()));
    }

    private KTable<?, String> rows(StreamsBuilder builder) {
        if (shape.equals("windowed")) {
            return builder.<String, String>stream("in")
                    .mapValues(value -> value == null ? "0" : value)
                    .groupByKey()
                    .windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofDays(1)))
                    .reduce((former, value) -> value, Materialized.as("rows"));
        }
        KTable<String, String> rows = builder.table("in", Materialized.as("rows"));
        return switch (shape) {
            case "mapped" -> rows.mapValues(value -> pass("mapper", value)).filter((key, value) -> true);
            case "shared mapper" -> {
                KTable<String, String> mapped = rows.mapValues(value -> pass("mapper", value));
                mapped.toStream().foreach((key, value) -> {});
                yield mapped;
            }
            case "joined" ->
                rows.leftJoin(
                        builder.<String, String>table("factors", Materialized.as("factors")),
                        (value, factor) -> Long.toString(
                                Long.parseLong(pass("joiner", value)) * (factor == null ? 1 : Long.parseLong(factor))));
            case "suppressed" ->
                rows.suppress(Suppressed.untilTimeLimit(Duration.ZERO, Suppressed.BufferConfig.unbounded()));
            default -> rows;
        };
    }

    private String pass(String function, String value) {
        checkState(!fails.test(function, value), "a bug");
        return value;
    }

    private static String add(String one, String other) {
        return Long.toString(Long.parseLong(one) + Long.parseLong(other));
    }
}
