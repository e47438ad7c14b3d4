package io.streamwright.testing;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.runtime.InMemoryTempDir;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import net.jqwik.api.Arbitraries;
import net.jqwik.api.Arbitrary;
import net.jqwik.api.Combinators;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Provide;
import net.jqwik.api.Tag;
import net.jqwik.api.lifecycle.AfterTry;
import net.jqwik.api.lifecycle.BeforeTry;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Foreign-key joins write the same records as in Kafka Streams, for changing and null foreign keys, tombstones and
 * disorder. The differences in docs/from-kafka-streams/differences.md are accounted for, record by record.
 */
@Tag("slow")
@org.junit.jupiter.api.Tag("slow") // each engine reads only its own annotation
final class ForeignKeyJoinDifferentialTest {
    private static final int SEEDS = 5;

    /** The kinds of table that are joined. */
    enum Shape {
        PLAIN,
        FILTERED_LEFT,
        MAPPED_RIGHT,
        MATERIALIZED,
        /** The results are joined with the left table again, and counted by value. */
        REGROUPED
    }

    /** Which rows have results. */
    private enum Type {
        INNER,
        LEFT
    }

    /** An update of a row; the value is null for a deletion. */
    record Step(boolean left, String key, String value, long timestamp, String header) {}

    /** A record of the results. */
    private record Result(String key, String value, long timestamp, String header) {}

    /** A row with its time. */
    private record Row(String value, long timestamp) {}

    private Path directory;

    @BeforeTry
    void makeDirectory() throws IOException {
        directory = InMemoryTempDir.create();
    }

    @AfterTry
    void deleteDirectory() throws IOException {
        Utils.delete(directory.toFile());
    }

    @Property
    void innerJoin_writesWhatKafkaStreamsWrites(@ForAll("steps") List<Step> steps) {
        assertSameRecords(Type.INNER, Shape.PLAIN, steps);
    }

    @Property
    void leftJoin_writesWhatKafkaStreamsWrites(@ForAll("steps") List<Step> steps) {
        assertSameRecords(Type.LEFT, Shape.PLAIN, steps);
    }

    @Property
    void innerJoinOfAFilteredTable_writesWhatKafkaStreamsWrites(@ForAll("steps") List<Step> steps) {
        assertSameRecords(Type.INNER, Shape.FILTERED_LEFT, steps);
    }

    @Property
    void leftJoinOfAFilteredTable_writesWhatKafkaStreamsWrites(@ForAll("steps") List<Step> steps) {
        assertSameRecords(Type.LEFT, Shape.FILTERED_LEFT, steps);
    }

    @Property
    void innerJoinWithAMappedTable_writesWhatKafkaStreamsWrites(@ForAll("steps") List<Step> steps) {
        assertSameRecords(Type.INNER, Shape.MAPPED_RIGHT, steps);
    }

    @Property
    void leftJoinWithAMappedTable_writesWhatKafkaStreamsWrites(@ForAll("steps") List<Step> steps) {
        assertSameRecords(Type.LEFT, Shape.MAPPED_RIGHT, steps);
    }

    @Property
    void innerJoinInAStore_writesWhatKafkaStreamsWrites(@ForAll("steps") List<Step> steps) {
        assertSameRecords(Type.INNER, Shape.MATERIALIZED, steps);
    }

    @Property
    void leftJoinInAStore_writesWhatKafkaStreamsWrites(@ForAll("steps") List<Step> steps) {
        assertSameRecords(Type.LEFT, Shape.MATERIALIZED, steps);
    }

    @Property
    void innerJoinWithCaching_endsAsInKafkaStreams(
            @ForAll("crowded") List<Step> steps, @ForAll("batchSizes") List<Integer> batchSizes, @ForAll Shape shape) {
        assertSameTables(Type.INNER, shape, "10485760", steps, batchSizes);
    }

    @Property
    void leftJoinWithCaching_endsAsInKafkaStreams(
            @ForAll("crowded") List<Step> steps, @ForAll("batchSizes") List<Integer> batchSizes, @ForAll Shape shape) {
        assertSameTables(Type.LEFT, shape, "10485760", steps, batchSizes);
    }

    /** Updates and responses overtake each other, as no commit lies between the updates of both tables. */
    @Property
    void innerJoinOfUpdatesUnderWay_endsAsInKafkaStreams(
            @ForAll("crowded") List<Step> steps, @ForAll("batchSizes") List<Integer> batchSizes, @ForAll Shape shape) {
        assertSameTables(Type.INNER, shape, "0", steps, batchSizes);
    }

    @Property
    void leftJoinOfUpdatesUnderWay_endsAsInKafkaStreams(
            @ForAll("crowded") List<Step> steps, @ForAll("batchSizes") List<Integer> batchSizes, @ForAll Shape shape) {
        assertSameTables(Type.LEFT, shape, "0", steps, batchSizes);
    }

    @ParameterizedTest
    @ValueSource(strings = {"INNER", "LEFT"})
    @KafkaNames.Replacement
    void replacement_writesTheRedundantResultsToo(String type, @TempDir(factory = InMemoryTempDir.class) Path state) {
        directory = state;
        for (Shape shape : EnumSet.complementOf(EnumSet.of(Shape.REGROUPED))) {
            for (int seed = 0; seed < SEEDS; seed++) {
                assertSameRecords(new Expectation(Type.valueOf(type), shape, true), randomSteps(seed, 3, 3));
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"INNER, 0", "LEFT, 0", "INNER, 10485760", "LEFT, 10485760"})
    @KafkaNames.Replacement
    void replacementWithUpdatesUnderWay_endsAsKafkaStreams(
            String type, String cacheBytes, @TempDir(factory = InMemoryTempDir.class) Path state) {
        directory = state;
        for (Shape shape : Shape.values()) {
            for (int seed = 0; seed < SEEDS; seed++) {
                assertSameTables(
                        Type.valueOf(type), shape, cacheBytes, randomSteps(seed, 1, 2), randomBatchSizes(seed));
            }
        }
    }

    /** Like {@link #steps()}, for tests that jqwik does not run. */
    private static List<Step> randomSteps(int seed, int leftRows, int rightRows) {
        var random = new SplittableRandom(seed);
        List<Step> steps = new ArrayList<>();
        while (steps.size() < 30) {
            boolean left = random.nextBoolean();
            String key = left ? "l" + random.nextInt(leftRows) : "f" + random.nextInt(rightRows);
            String foreignKey = random.nextInt(5) == 0 ? "-" : "f" + random.nextInt(rightRows);
            String value = (left ? foreignKey + ":" : "") + "abx".charAt(random.nextInt(3));
            steps.add(new Step(left, key, random.nextInt(3) == 0 ? null : value, random.nextInt(50), "h1"));
        }
        return steps;
    }

    private static List<Integer> randomBatchSizes(int seed) {
        return new SplittableRandom(seed).ints(30, 1, 9).boxed().toList();
    }

    @Provide
    Arbitrary<List<Step>> steps() {
        return steps(List.of("a", "b", "c"), List.of("f0", "f1", "f2"));
    }

    /** So few rows that most updates of a batch concern the same ones. */
    @Provide
    Arbitrary<List<Step>> crowded() {
        return steps(List.of("a"), List.of("f0", "f1"));
    }

    private static Arbitrary<List<Step>> steps(List<String> leftKeys, List<String> rightKeys) {
        Arbitrary<Long> timestamps = Arbitraries.longs().between(0, 50);
        Arbitrary<String> headers = Arbitraries.of("", "h1", "h2");
        Arbitrary<String> foreignKeys =
                Arbitraries.of(rightKeys).injectNull(0.2).map(key -> key == null ? "-" : key);
        Arbitrary<String> texts = Arbitraries.of("a", "b", "x");
        Arbitrary<String> leftValues = Combinators.combine(foreignKeys, texts)
                .as((foreignKey, text) -> foreignKey + ":" + text)
                .injectNull(0.2);
        Arbitrary<Step> lefts = Combinators.combine(Arbitraries.of(leftKeys), leftValues, timestamps, headers)
                .as((key, value, timestamp, header) -> new Step(true, key, value, timestamp, header));
        Arbitrary<Step> rights = Combinators.combine(
                        Arbitraries.of(rightKeys), texts.injectNull(0.35), timestamps, headers)
                .as((key, value, timestamp, header) -> new Step(false, key, value, timestamp, header));
        return Arbitraries.oneOf(lefts, rights).list().ofMinSize(1).ofMaxSize(30);
    }

    @Provide
    Arbitrary<List<Integer>> batchSizes() {
        return Arbitraries.integers().between(1, 8).list().ofSize(30);
    }

    private void assertSameRecords(Type type, Shape shape, List<Step> steps) {
        assertSameRecords(new Expectation(type, shape, false), steps);
    }

    private void assertSameRecords(Expectation expectation, List<Step> steps) {
        Type type = expectation.type;
        Shape shape = expectation.shape;
        try (TopologyTestDriver ours = ours(type, shape, "0");
                org.apache.kafka.streams.TopologyTestDriver theirs = theirs(type, shape)) {
            for (int index = 0; index < steps.size(); index++) {
                Step step = steps.get(index);
                // given
                List<Result> expected = expectation.of(step, piped(theirs, step));
                // when
                List<Result> seen = piped(ours, step);
                // then
                assertThat(seen).as("step %d: %s", index, step).isEqualTo(expected);
            }
        }
    }

    private void assertSameTables(
            Type type, Shape shape, String cacheBytes, List<Step> steps, List<Integer> batchSizes) {
        // given
        Map<String, String> expected = new TreeMap<>();
        try (org.apache.kafka.streams.TopologyTestDriver theirs = theirs(type, shape)) {
            steps.forEach(step -> apply(expected, piped(theirs, step)));
        }
        // when
        Map<String, String> seen = new TreeMap<>();
        try (TopologyTestDriver ours = ours(type, shape, cacheBytes)) {
            ours.commitByHand();
            int from = 0;
            for (int size : batchSizes) {
                int to = Math.min(from + size, steps.size());
                steps.subList(from, to).forEach(step -> apply(seen, piped(ours, step)));
                ours.commit();
                apply(seen, results(ours));
                from = to;
            }
        }
        // then
        assertThat(seen).isEqualTo(expected);
    }

    private static void apply(Map<String, String> table, List<Result> results) {
        results.forEach(result -> {
            if (result.value() == null) {
                table.remove(result.key());
            } else {
                table.put(result.key(), result.value());
            }
        });
    }

    /** Derives a step's expected results from those of Kafka Streams. */
    private static final class Expectation {
        private final Type type;
        private final Shape shape;
        private final boolean hasRedundant;
        private final Map<String, Row> leftRows = new HashMap<>();
        private final Set<String> rightRows = new TreeSet<>();

        Expectation(Type type, Shape shape, boolean hasRedundant) {
            this.hasRedundant = hasRedundant;
            this.type = type;
            this.shape = shape;
        }

        List<Result> of(Step step, List<Result> theirs) {
            return step.left() ? ofLeft(step, theirs) : ofRight(step, theirs);
        }

        /** A row that leaves, and that has no result as there is no right row, deletes none. */
        private List<Result> ofLeft(Step step, List<Result> theirs) {
            boolean kept = step.value() != null && !(shape == Shape.FILTERED_LEFT && filtered(step.value()));
            Row before = kept
                    ? leftRows.put(step.key(), new Row(step.value(), step.timestamp()))
                    : leftRows.remove(step.key());
            String referred = before == null ? null : foreignKey(before.value());
            boolean leaves = referred != null && (!kept || foreignKey(step.value()) == null);
            return !hasRedundant && type == Type.INNER && leaves && !rightRows.contains(referred) ? List.of() : theirs;
        }

        /** The deletion of a row that is not there changes nothing; results have the larger of both timestamps. */
        private List<Result> ofRight(Step step, List<Result> theirs) {
            boolean changed = step.value() == null ? rightRows.remove(step.key()) : rightRows.add(step.key());
            if (!hasRedundant && step.value() == null && !changed) {
                return List.of();
            }
            return theirs.stream()
                    .map(result -> new Result(
                            result.key(),
                            result.value(),
                            Math.max(
                                    result.timestamp(),
                                    leftRows.get(result.key()).timestamp()),
                            result.header()))
                    .toList();
        }
    }

    private static boolean filtered(String value) {
        return value.endsWith("x");
    }

    private static String foreignKey(String value) {
        String foreignKey = value.substring(0, value.indexOf(':'));
        return foreignKey.equals("-") ? null : foreignKey;
    }

    private TopologyTestDriver ours(Type type, Shape shape, String cacheBytes) {
        StreamsBuilder builder = new StreamsBuilder();
        KTable<String, String> left = builder.table("left");
        KTable<String, String> right = builder.table("right");
        if (shape == Shape.FILTERED_LEFT) {
            left = left.filterNot((key, value) -> filtered(value));
        } else if (shape == Shape.MAPPED_RIGHT) {
            right = right.mapValues((key, value) -> key + value);
        }
        KTable<String, String> results;
        if (shape == Shape.MATERIALIZED) {
            results = type == Type.INNER
                    ? left.join(
                            right, ForeignKeyJoinDifferentialTest::foreignKey, String::concat, Materialized.as("all"))
                    : left.leftJoin(right, value -> foreignKey(value), (l, r) -> l + r, Materialized.as("all"));
        } else {
            results = type == Type.INNER
                    ? left.join(right, ForeignKeyJoinDifferentialTest::foreignKey, String::concat)
                    : left.leftJoin(right, value -> foreignKey(value), (l, r) -> l + r);
        }
        if (shape == Shape.REGROUPED) {
            results = results.join(left, (result, row) -> result)
                    .groupBy((key, value) -> KeyValue.pair(value, value))
                    .count()
                    .mapValues(count -> count == 0 ? null : count.toString());
        }
        results.toStream().to("out");
        return new TopologyTestDriver(builder.build(), settings(cacheBytes), Instant.EPOCH);
    }

    private org.apache.kafka.streams.TopologyTestDriver theirs(Type type, Shape shape) {
        org.apache.kafka.streams.StreamsBuilder builder = new org.apache.kafka.streams.StreamsBuilder();
        org.apache.kafka.streams.kstream.KTable<String, String> left = builder.table("left");
        org.apache.kafka.streams.kstream.KTable<String, String> right = builder.table("right");
        if (shape == Shape.FILTERED_LEFT) {
            left = left.filterNot((key, value) -> filtered(value));
        } else if (shape == Shape.MAPPED_RIGHT) {
            right = right.mapValues((key, value) -> key + value);
        }
        org.apache.kafka.streams.kstream.KTable<String, String> results;
        if (shape == Shape.MATERIALIZED) {
            results = type == Type.INNER
                    ? left.join(
                            right,
                            ForeignKeyJoinDifferentialTest::foreignKey,
                            String::concat,
                            org.apache.kafka.streams.kstream.Materialized.as("all"))
                    : left.leftJoin(
                            right,
                            value -> foreignKey(value),
                            (l, r) -> l + r,
                            org.apache.kafka.streams.kstream.Materialized.as("all"));
        } else {
            results = type == Type.INNER
                    ? left.join(right, ForeignKeyJoinDifferentialTest::foreignKey, String::concat)
                    : left.leftJoin(right, value -> foreignKey(value), (l, r) -> l + r);
        }
        if (shape == Shape.REGROUPED) {
            results = results.join(left, (result, row) -> result)
                    .groupBy((key, value) -> org.apache.kafka.streams.KeyValue.pair(value, value))
                    .count()
                    .mapValues(count -> count == 0 ? null : count.toString());
        }
        results.toStream().to("out");
        Properties settings = settings("0");
        settings.setProperty(
                "dsl.store.suppliers.class",
                "org.apache.kafka.streams.state.BuiltInDslStoreSuppliers$InMemoryDslStoreSuppliers");
        return new org.apache.kafka.streams.TopologyTestDriver(builder.build(), settings, Instant.EPOCH);
    }

    private Properties settings(String cacheBytes) {
        Properties settings = new Properties();
        settings.setProperty("application.id", "app");
        settings.setProperty("bootstrap.servers", "unused:1");
        settings.setProperty("state.dir", directory.toString());
        settings.setProperty("default.key.serde", "org.apache.kafka.common.serialization.Serdes$StringSerde");
        settings.setProperty("default.value.serde", "org.apache.kafka.common.serialization.Serdes$StringSerde");
        settings.setProperty("statestore.cache.max.bytes", cacheBytes);
        return settings;
    }

    private static List<Result> piped(TopologyTestDriver driver, Step step) {
        driver.createInputTopic(topic(step), new StringSerializer(), new StringSerializer())
                .pipeInput(new TestRecord<>(
                        step.key(), step.value(), headers(step), Instant.ofEpochMilli(step.timestamp())));
        return results(driver);
    }

    private static List<Result> results(TopologyTestDriver driver) {
        List<Result> results = new ArrayList<>();
        if (driver.producedTopicNames().contains("out")) {
            driver.createOutputTopic("out", new StringDeserializer(), new StringDeserializer())
                    .readRecordsToList()
                    .forEach(out ->
                            results.add(new Result(out.key(), out.value(), out.timestamp(), shown(out.headers()))));
        }
        return results;
    }

    private static List<Result> piped(org.apache.kafka.streams.TopologyTestDriver driver, Step step) {
        driver.createInputTopic(topic(step), new StringSerializer(), new StringSerializer())
                .pipeInput(new org.apache.kafka.streams.test.TestRecord<>(
                        step.key(), step.value(), headers(step), Instant.ofEpochMilli(step.timestamp())));
        List<Result> results = new ArrayList<>();
        if (driver.producedTopicNames().contains("out")) {
            driver.createOutputTopic("out", new StringDeserializer(), new StringDeserializer())
                    .readRecordsToList()
                    .forEach(out ->
                            results.add(new Result(out.key(), out.value(), out.timestamp(), shown(out.headers()))));
        }
        return results;
    }

    private static String topic(Step step) {
        return step.left() ? "left" : "right";
    }

    private static Headers headers(Step step) {
        RecordHeaders headers = new RecordHeaders();
        return step.header().isEmpty() ? headers : headers.add(step.header(), new byte[] {1});
    }

    private static String shown(Headers headers) {
        List<String> names = new ArrayList<>();
        headers.forEach(header -> names.add(header.key() + new String(header.value(), StandardCharsets.UTF_8)));
        return names.toString();
    }
}
