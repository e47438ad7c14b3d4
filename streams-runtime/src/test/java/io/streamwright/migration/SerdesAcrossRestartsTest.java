package io.streamwright.migration;

import static io.streamwright.dsl.fixture.SerdeTopologies.NAMES;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterables;
import io.streamwright.dsl.fixture.KafkaSerdeTopologies;
import io.streamwright.dsl.fixture.SerdeTopologies;
import io.streamwright.harness.broker.KafkaBroker;
import io.streamwright.log.TopicReader;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.LogProviders;
import io.streamwright.runtime.InMemoryTempDir;
import io.streamwright.testing.QuickShare;
import io.streamwright.testing.SchemaIds;
import io.streamwright.testing.SchemaIds.Style;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.Serializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Each stateful operator runs with the serdes of a registry in both libraries: first, after a restart, and on an empty disk. The operators
 * share one application, and take turns with the kinds of serde.
 */
@Tag("broker")
final class SerdesAcrossRestartsTest {
    private static final Serde<String> TEXT = Serdes.String();
    private static final List<Style> STYLES = List.of(Style.BY_TOPIC, Style.FIRST_ID, Style.IN_HEADER);
    private static final List<String> OPERATORS =
            QuickShare.of(NAMES.stream(), 0, 5).toList();

    /** Brokers drop what is older than the retention of a changelog, by their own clock. */
    private static final long START_MS = (System.currentTimeMillis() / 60_000 - 20) * 60_000;

    /** Each record has a key, a value and a time in seconds. Each run continues rows of the earlier ones, and leaves others alone. */
    private static final List<Run> RUNS = List.of(
            new Run("first", "a r0 10", "a l1 11", "b l2 11", "c l3 12", "d r4 12", "e l5 13"),
            new Run("first", "b r6 12", "a l7 13", "a r8 20", "f l9 21", "d lA 13", "b lB 21"),
            new Run("empty", "c rC 14", "a lD 16", "f rE 22", "b rF 17", SerdeTopologies.END + " lG 600"));

    /** The results of the join with a grace period that Kafka Streams never emits: those that the first two runs have buffered. */
    private static final List<String> BUFFERED = Stream.of(
                    "a=l1+r0", "b=l2+null", "c=l3+null", "e=l5+null", "a=l7+r0", "f=l9+null", "d=lA+r4", "b=lB+rF")
            .filter(any -> OPERATORS.contains("grace"))
            .map(result -> "grace: " + result)
            .toList();

    @TempDir(factory = InMemoryTempDir.class)
    private Path directory;

    private final String address = KafkaBroker.shared().address();
    private final EngineLog log = LogProviders.open(address, Map.of());

    private record Run(String disk, List<String> records) {
        Run(String disk, String... records) {
            this(disk, List.of(records));
        }
    }

    private record Outcome(Map<String, String> rows, List<String> events, List<String> subjects) {}

    private interface Library {
        void run(MovingApp app) throws InterruptedException;
    }

    @AfterEach
    void closeLog() {
        log.close();
    }

    static Stream<Arguments> setups() {
        return QuickShare.of(
                Stream.of("DEFAULT", "HEADERS")
                        .flatMap(format ->
                                IntStream.range(0, STYLES.size()).mapToObj(turn -> Arguments.of(format, turn))),
                0,
                2 * STYLES.size());
    }

    @ParameterizedTest(name = "dsl.store.format={0} turn={1}")
    @MethodSource("setups")
    void restartAndEmptyDisk_giveTheSameResultsAndSubjects(String storeFormat, int turn) throws Exception {
        Function<String, Style> styles = operator -> STYLES.get((NAMES.indexOf(operator) + turn) % STYLES.size());
        Function<String, Style> theirStyles =
                operator -> styles.apply(operator) == Style.IN_HEADER && kafkaStreamsLosesHeaders(operator, storeFormat)
                        ? Style.BY_TOPIC
                        : styles.apply(operator);

        Outcome theirs = runAll("theirs" + turn, storeFormat, theirStyles, app -> app.runBefore("at_least_once"));
        Outcome ours = runAll("ours" + turn, storeFormat, styles, MovingApp::runAfter);

        assertThat(Stream.concat(theirs.rows.keySet().stream(), theirs.events.stream())
                        .map(result -> result.substring(0, result.indexOf(':'))))
                .containsAll(OPERATORS);
        assertThat(ours.rows).containsExactlyInAnyOrderEntriesOf(theirs.rows);
        assertThat(ours.events).containsExactlyInAnyOrderElementsOf(Iterables.concat(theirs.events, BUFFERED));
        // The manual lists the subject of a join's buffer as a difference.
        assertThat(ours.subjects)
                .map(subject -> subject.replace("app-late-Buffer-changelog", "late"))
                .containsExactlyInAnyOrderElementsOf(theirs.subjects);
    }

    /** It passes headers to the serdes of a store that drops them, and then cannot read its rows. */
    private static boolean kafkaStreamsLosesHeaders(String operator, String storeFormat) {
        return !storeFormat.equals("HEADERS") || operator.equals("final sessions");
    }

    private Outcome runAll(String name, String storeFormat, Function<String, Style> styles, Library library)
            throws Exception {
        String topics = "serdes-" + name + "-" + storeFormat + "-";
        Stream.of("in", "global", "rows", "events")
                .forEach(topic -> log.topics().create(new TopicSpec(topics + topic, 1, Map.of())));
        var registry = new SchemaIds();
        Serde<String> globalKeys = registry.serde(TEXT, "k", styles.apply("global table"), true);
        for (Run run : RUNS) {
            write(topics + "global", globalKeys.serializer(), run.records.subList(0, 1));
            write(topics + "in", TEXT.serializer(), run.records);
            library.run(app(topics, settings(topics, run.disk, storeFormat), registry, styles));
        }

        Map<String, String> rows = new TreeMap<>();
        read(topics + "rows", (key, value) -> rows.compute(key, (any, former) -> value));
        List<String> events = new ArrayList<>();
        read(topics + "events", (key, value) -> events.add(key + "=" + value));
        return new Outcome(
                rows,
                events,
                registry.subjects().stream()
                        .map(subject -> subject.replace(topics, ""))
                        .toList());
    }

    /** Each operator gets new serdes, as in a new process. */
    private MovingApp app(String topics, Properties settings, SchemaIds registry, Function<String, Style> styles) {
        return new MovingApp(
                log,
                settings,
                topics,
                Set.of("in"),
                (builder, prefix) -> addAll(new KafkaSerdeTopologies(builder, prefix)::add, registry, styles),
                (builder, prefix) -> addAll(new SerdeTopologies(builder, prefix)::add, registry, styles));
    }

    private interface Operators {
        void add(String name, Serde<String> keys, Serde<String> values);
    }

    private static void addAll(Operators operators, SchemaIds registry, Function<String, Style> styles) {
        for (String name : OPERATORS) {
            Style style = styles.apply(name);
            operators.add(name, registry.serde(TEXT, "k", style, true), registry.serde(TEXT, "v", style, false));
        }
    }

    private Properties settings(String topics, String disk, String storeFormat) {
        var settings = new Properties();
        settings.put("application.id", topics + "app");
        settings.put("bootstrap.servers", address);
        settings.put("state.dir", directory.resolve(disk).toString());
        settings.put("dsl.store.format", storeFormat);
        settings.put("commit.interval.ms", "100");
        settings.put("statestore.cache.max.bytes", "0");
        settings.put("__emit.interval.ms.kstreams.outer.join.spurious.results.fix__", 0L);
        settings.put("__emit.interval.ms.kstreams.windowed.aggregation__", 0L);
        return settings;
    }

    private void write(String topic, Serializer<String> keys, List<String> records)
            throws ExecutionException, InterruptedException {
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", address, "linger.ms", 0), keys, TEXT.serializer())) {
            for (String record : records) {
                String[] fields = record.split(" ", -1);
                long timestamp = START_MS + 1_000 * Long.parseLong(fields[2]);
                producer.send(new ProducerRecord<>(topic, 0, timestamp, fields[0], fields[1]))
                        .get();
            }
        }
    }

    private void read(String topic, BiConsumer<String, String> reader) {
        try (TopicReader<String, String> records =
                TopicReader.open(log, topic, TEXT.deserializer(), TEXT.deserializer())) {
            for (ConsumerRecord<String, String> record : records.readAll()) {
                if (!record.key().endsWith(": " + SerdeTopologies.END)) {
                    reader.accept(record.key(), record.value());
                }
            }
        }
    }
}
