package io.streamwright.change.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Lists;
import com.google.common.collect.Maps;
import io.streamwright.StreamsBuilder;
import io.streamwright.StreamsConfig;
import io.streamwright.Topology;
import io.streamwright.errors.IncompatibleDeploymentException;
import io.streamwright.errors.LogAndContinueProcessingExceptionHandler;
import io.streamwright.json.JsonSerde;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.Delayed;
import io.streamwright.kstream.EmitStrategy;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.KGroupedStream;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Produced;
import io.streamwright.kstream.Repartitioned;
import io.streamwright.kstream.SessionWindows;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TableJoined;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.runtime.AppHarness;
import io.streamwright.runtime.InMemoryTempDir;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.savepoint.Rescaling;
import io.streamwright.savepoint.RestoreOptions;
import io.streamwright.savepoint.SavedRow;
import io.streamwright.savepoint.SavedStore;
import io.streamwright.savepoint.Savepoint;
import io.streamwright.savepoint.SavepointEdit;
import io.streamwright.savepoint.Savepoints;
import io.streamwright.state.KeyValueStore;
import io.streamwright.testing.SchemaIds;
import io.streamwright.testing.SchemaIds.Style;
import io.streamwright.testing.Warnings;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.errors.SerializationException;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks and tools meet serdes that keep state, register schemas and fail for a while. */
@Tag("slow")
final class RegistrySerdesTest {
    private static final Serde<String> TEXT = Serdes.String();
    private static final List<String> NAMES =
            IntStream.range(0, 30).mapToObj(number -> "name" + number).toList();

    @TempDir(factory = InMemoryTempDir.class)
    private Path directory;

    private final SchemaIds registry = new SchemaIds();
    private AppHarness harness;
    private int partitions = 1;

    @BeforeEach
    void createTopics() {
        harness = new AppHarness(directory.resolve("state"));
        List.of("in", "out").forEach(topic -> harness.createTopic(topic, 1));
        harness.write("in", "ann", "500");
    }

    @AfterEach
    void closeLog() {
        harness.close();
    }

    @ParameterizedTest
    @EnumSource
    void sameCodeIsRestarted_keepsItsKeysAndSubjects(Style style) throws InterruptedException {
        partitions = 3;
        harness.runToEnd(sum(keys("v1", style)));
        Set<String> subjects = registry.subjects();
        harness.write("in", "bob", "1", "ann", "20");

        harness.runToEnd(sum(keys("v1", style)));

        assertThat(totals()).containsEntry("ann", "520");
        assertThat(registry.subjects()).isEqualTo(subjects);
    }

    @ParameterizedTest
    @EnumSource
    void keysGetANewId_stopsAtAnyKey_andTheFormerCodeContinues(Style style) throws InterruptedException {
        harness.runToEnd(sum(keys("v1", style)));
        harness.write("in", "bob", "1", "ann", "20");

        assertStops(sum(keys("v2", style)), "schema id");

        assertThat(totals()).isEqualTo(Map.of("ann", "500"));
        if (style != Style.FIRST_ID) { // which takes the id of the changelog if the repartition is read first
            harness.runToEnd(sum(keys("v1", style)));
            assertThat(totals()).containsEntry("ann", "520");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"BY_SCHEMA", "BY_TOPIC"})
    void newIdMovesKeys_noneReachesAWrongPartition(Style style) throws InterruptedException {
        partitions = 3;
        writeToAll("500");
        harness.runToEnd(sum(keys("v1", style)));
        writeToAll("20");

        assertStops(sum(keys("v2", style)), "would not be found");
        harness.runToEnd(sum(keys("v1", style)));

        assertThat(totals()).containsAllEntriesOf(Maps.toMap(NAMES, any -> "520"));
    }

    @Test
    void routedQueryComesBeforeTheFirstRecord_keysStay() throws InterruptedException {
        harness.runToEnd(sum(keys("v1", Style.FIRST_ID)));

        try (StreamsApp app = harness.app(sum(keys("v1", Style.FIRST_ID)), harness.settings())) {
            app.start();
            assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
            assertThat(app.<String, Long>routedStore("totals").get("ann")).isEqualTo(500);
        }
    }

    @Test
    void changeOfKeysWasAccepted_staysAccepted_andTheNextStops() throws InterruptedException {
        harness.runToEnd(sum(keys("v1", Style.BY_SCHEMA)));
        harness.runToEnd(
                sum(keys("v2", Style.BY_SCHEMA)), StreamsConfig.DEPLOYMENT_ACCEPTED_CHANGES_CONFIG, "keys:totals");
        harness.write("in", "ann", "300");
        harness.runToEnd(sum(keys("v2", Style.BY_SCHEMA)));
        harness.write("in", "ann", "20");

        assertStops(sum(keys("v3", Style.BY_SCHEMA)), "schema id");

        assertThat(totals()).isEqualTo(Map.of("ann", "300"));
    }

    @Test
    void globalTableHasAnotherIdThanItsLookups_stopsUntilListedOrRebuilt() throws InterruptedException {
        Function<String, Topology> join = schema -> joinOfOrders(idOnlyInStores(schema));
        harness.createTopic("orders", 1);
        harness.runToEnd(join.apply("v1"));
        harness.write("orders", "ann", "tea");

        assertStops(join.apply("v2"), "schema id");
        assertThat(totals()).isEmpty();

        harness.runToEnd(join.apply("v2"), StreamsConfig.DEPLOYMENT_ACCEPTED_CHANGES_CONFIG, "totals");
        assertThat(totals()).isEqualTo(Map.of("ann", "tea null"));

        try (StreamsApp app = harness.app(join.apply("v2"), harness.settings())) {
            app.cleanUp();
        }
        harness.write("orders", "ann", "jam");
        harness.runToEnd(join.apply("v2"));
        assertThat(totals()).isEqualTo(Map.of("ann", "jam 500"));
    }

    @Test
    void lookupKeysBeginWithANumberAndCannotBeDeserialized_runs() throws InterruptedException {
        Serde<String> oneWay = Serdes.serdeFrom(
                (topic, key) -> ByteBuffer.allocate(2 * Long.BYTES)
                        .putLong(key.length())
                        .putLong(7)
                        .array(),
                (topic, bytes) -> {
                    throw new UnsupportedOperationException("keys are only looked up");
                });
        var builder = new StreamsBuilder();
        builder.<String, String>stream("in")
                .groupByKey()
                .reduce(
                        String::concat,
                        Materialized.<String, String, KeyValueStore<Bytes, byte[]>>as("totals", oneWay, TEXT)
                                .withLoggingDisabled()
                                .withCachingDisabled())
                .toStream()
                .to("out", Produced.with(TEXT, TEXT));
        harness.write("in", "bert", "1");

        harness.runToEnd(builder.build());

        assertThat(totals()).isEqualTo(Map.of("ann", "500", "bert", "1"));
    }

    @Test
    void globalTableHasKeysOfAnIdThatIsNoLongerKnown_warns() throws InterruptedException {
        harness.createTopic("orders", 1);
        harness.runToEnd(joinOfOrders(idOnlyInStores("v1")));
        harness.write("orders", "ann", "tea");
        Serde<String> now = idOnlyInStores("v2");
        byte[] id = Arrays.copyOf(now.serializer().serialize("in", "ann"), 5);

        Topology join = joinOfOrders(Serdes.serdeFrom(now.serializer(), (topic, bytes) -> {
            if (bytes[0] == 0 && !Arrays.equals(Arrays.copyOf(bytes, id.length), id)) {
                throw new SerializationException("unknown id");
            }
            return now.deserializer().deserialize(topic, bytes);
        }));

        List<String> warnings = Warnings.of(
                "io.streamwright.change.deploy.KeyChange",
                () -> assertThatNoException().isThrownBy(() -> harness.runToEnd(join)));

        assertThat(warnings).singleElement().asString().contains("store totals", "schema id");
    }

    private static Topology joinOfOrders(Serde<String> keys) {
        var builder = new StreamsBuilder();
        builder.<String, String>stream("orders")
                .leftJoin(
                        builder.globalTable("in", Materialized.as("totals", keys, TEXT)),
                        (key, order) -> key,
                        (order, total) -> order + " " + total)
                .to("out");
        return builder.build();
    }

    @Test
    void tableOfASourceTopicGetsANewId_stops() throws InterruptedException {
        Function<String, Topology> table = schema -> {
            var builder = new StreamsBuilder();
            builder.table("in", Materialized.as("totals", idOnlyInStores(schema), TEXT));
            return builder.build(harness.settings("topology.optimization", "all"));
        };
        harness.runToEnd(table.apply("v1"));
        harness.write("in", "bob", "1", "ann", "20");

        assertStops(table.apply("v2"), "schema id");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void delayedKeysGetANewId_stopsIfAStoreFollows(boolean hasStore) throws InterruptedException {
        Function<String, Topology> delay = schema -> {
            var builder = new StreamsBuilder();
            KStream<String, String> delayed = builder.<String, String>stream("in")
                    .delay(Delayed.<String, String>inEventTime(Duration.ofDays(1))
                            .withName("totals")
                            .withSerdes(keys(schema, Style.BY_SCHEMA), TEXT));
            if (hasStore) {
                delayed.groupByKey(Grouped.with(TEXT, TEXT)).count();
            }
            return builder.build();
        };
        harness.runToEnd(delay.apply("v1"));
        harness.write("in", "ann", "20");

        if (hasStore) {
            assertStops(delay.apply("v2"), "schema id");
        } else {
            harness.runToEnd(delay.apply("v2"));
        }
    }

    @Test
    void ownKeyFormatChanges_stopsAtAnyKey() throws InterruptedException {
        harness.runToEnd(sum(TEXT));
        harness.write("in", "bob", "1");

        assertStops(
                sum(Serdes.serdeFrom(
                        (topic, key) -> (key + " ").getBytes(UTF_8),
                        (topic, bytes) -> new String(bytes, UTF_8).strip())),
                "other bytes");
    }

    @Test
    void ownKeysBeginLikeAnId_areNotTakenForOne() throws InterruptedException {
        Serde<String> withLength = Serdes.serdeFrom(
                (topic, key) -> ByteBuffer.allocate(5 + key.length())
                        .put((byte) 0)
                        .putInt(key.length())
                        .put(key.getBytes(UTF_8))
                        .array(),
                (topic, bytes) -> new String(bytes, 5, bytes[4], UTF_8));
        harness.runToEnd(sum(withLength));
        harness.write("in", "annabel", "1", "al", "2", "ann", "20");

        harness.runToEnd(sum(withLength));

        assertThat(totals()).containsEntry("ann", "520");
    }

    @Test
    void ownKeysBeginWithBytesThatAreNotRead_areNotTakenForAnId() throws InterruptedException {
        Serde<String> withLength = Serdes.serdeFrom(
                (topic, key) -> ByteBuffer.allocate(4 + key.length())
                        .putInt(key.length())
                        .put(key.getBytes(UTF_8))
                        .array(),
                (topic, bytes) -> new String(bytes, 4, bytes.length - 4, UTF_8));
        harness.runToEnd(sum(withLength));
        harness.write("in", "annabel", "1", "ann", "20");

        harness.runToEnd(sum(withLength));

        assertThat(totals()).containsEntry("ann", "520");
    }

    @Test
    void keysOfTwoTypesHaveTheSameText_areNotTakenForOne() throws InterruptedException {
        Serde<Object> tagged = Serdes.serdeFrom(
                (topic, key) -> ((key instanceof Long ? "L" : "S") + key).getBytes(UTF_8), (topic, bytes) -> {
                    String text = new String(bytes, 1, bytes.length - 1, UTF_8);
                    return bytes[0] == 'L' ? Long.valueOf(text) : text;
                });
        var builder = new StreamsBuilder();
        builder.<String, String>stream("in")
                .groupBy((key, text) -> key.equals("ann") ? (Object) 7L : "7", Grouped.with(tagged, TEXT))
                .reduce(String::concat)
                .toStream((key, text) -> key.getClass().getSimpleName())
                .to("out", Produced.with(TEXT, TEXT));
        Topology texts = builder.build();
        harness.runToEnd(texts);
        harness.write("in", "bob", "20");

        harness.runToEnd(texts);

        assertThat(totals()).isEqualTo(Map.of("Long", "500", "String", "20"));
    }

    @Test
    void changelogEndsWithDeletions_newIdStops() throws InterruptedException {
        Function<String, Topology> sum = schema -> topology(
                keys(schema, Style.BY_SCHEMA),
                grouped -> grouped.reduce(
                                (total, more) -> more == 0 ? null : Long.valueOf(total + more),
                                Materialized.as("totals"))
                        .toStream()
                        .filter((key, total) -> key.equals("ann")));
        for (String cents : List.of("1", "0")) {
            harness.write(
                    "in",
                    IntStream.range(0, 150)
                            .boxed()
                            .flatMap(number -> Stream.of("passing" + number, cents))
                            .toArray(String[]::new));
            harness.runToEnd(sum.apply("v1"));
        }
        harness.write("in", "ann", "20");

        assertStops(sum.apply("v2"), "schema id");
    }

    @Test
    void leftTableOfAForeignKeyJoinHasOtherBytesInItsTopic_restartIsNotStopped() throws InterruptedException {
        List.of("left", "right").forEach(topic -> harness.createTopic(topic, 3));
        Serde<String> stripped =
                Serdes.serdeFrom(TEXT.serializer(), (topic, bytes) -> new String(bytes, UTF_8).strip());
        var builder = new StreamsBuilder();
        builder.table("left", Consumed.with(stripped, TEXT))
                .join(
                        builder.<String, String>table("right"),
                        value -> "all",
                        String::concat,
                        Materialized.as("joined", stripped, TEXT))
                .toStream()
                .to("out");
        Topology join = builder.build();
        harness.write("right", "all", "!");

        for (String value : List.of("old", "new")) {
            NAMES.forEach(name -> harness.write("left", name + " ", value));
            harness.runToEnd(join);
        }

        assertThat(totals()).isEqualTo(Maps.toMap(NAMES, any -> "new!"));
    }

    static Stream<RuntimeException> outages() {
        return Stream.of(
                new SerializationException("status 503"), new UncheckedIOException(new ConnectException("refused")));
    }

    @ParameterizedTest
    @MethodSource("outages")
    void registryIsDownAtTheStart_getsOneRequest_andTheApplicationStarts(RuntimeException outage)
            throws InterruptedException {
        writeToAll("1");
        harness.runToEnd(sum(keys("v1", Style.BY_TOPIC)));
        registry.failWith(outage);

        try (StreamsApp app = harness.app(sum(keys("v1", Style.BY_TOPIC)), harness.settings())) {
            app.start();
            registry.failWith(null);
            harness.write("in", "ann", "20");
            assertThat(app.awaitCaughtUp(AppHarness.LONG)).isTrue();
        }

        assertThat(registry.failedRequests()).isOne();
        assertThat(totals()).containsEntry("ann", "520");
    }

    @Test
    void deploymentIsRefused_registersNothing() throws InterruptedException {
        harness.runToEnd(sum(keys("v1", Style.BY_TOPIC)));
        Set<String> subjects = registry.subjects();
        Topology changed = topology(
                keys("v2", Style.BY_TOPIC),
                grouped -> grouped.count(Materialized.as("totals", null, new JsonSerde<>(Long.class)))
                        .toStream());

        try (StreamsApp app = harness.app(changed, harness.settings())) {
            assertThatThrownBy(app::start).isInstanceOf(IncompatibleDeploymentException.class);
        }

        assertThat(registry.subjects()).isEqualTo(subjects);
    }

    @Test
    void keyIsReadDeletedOrErased_registersNothing() throws InterruptedException {
        harness.write("in", "bob", "1", "eve", "2");
        harness.runToEnd(topology(
                keys("v1", Style.BY_TOPIC),
                grouped -> grouped.reduce(Long::sum, Materialized.as("totals"))
                        .toStream()
                        .groupBy((key, total) -> "all", Grouped.with(TEXT, Serdes.Long()))
                        .count()
                        .toStream()));
        Set<String> subjects = registry.subjects();
        Savepoint saved = save();
        var later = new SavedStore<>("totals", keys("v2", Style.BY_TOPIC), values());

        try (SavepointEdit edit = saved.edit(directory.resolve("edited"))) {
            assertThat(saved.get(later, "ann")).extracting(SavedRow::value).containsExactly(500L);
            assertThat(edit.delete(later, "ann")).isOne();
            assertThat(edit.erase("bob", keys("v1", Style.BY_TOPIC).serializer()))
                    .isEqualTo(Map.of("totals", 1L));
            assertThat(edit.eraseIf(later.keySerde().deserializer(), "eve"::equals))
                    .isEqualTo(Map.of("totals", 1L));
        }

        assertThat(registry.subjects()).isEqualTo(subjects);
    }

    @Test
    void registryIsDownDuringAnErasure_isRefused() throws InterruptedException {
        harness.runToEnd(sum(keys("v1", Style.BY_TOPIC)));
        registry.failWith(new SerializationException("status 503"));

        try (SavepointEdit edit = save().edit(directory.resolve("edited"))) {
            assertThatThrownBy(() -> edit.eraseIf(keys("v1", Style.BY_TOPIC).deserializer(), "ann"::equals))
                    .hasMessageContaining("503");
        }
    }

    @Test
    void rowsCannotShowTheBytesOfTheirTopic_rescaleAsks() throws InterruptedException {
        harness.runToEnd(sum(keys("v1", Style.BY_TOPIC)));

        assertThatThrownBy(() -> Savepoints.of(harness.settings())
                        .restore(save(), RestoreOptions.defaults().overwriting().rescaled(Rescaling.to(3))))
                .hasMessageContainingAll("schema id", "--by-key totals");
    }

    @ParameterizedTest
    @EnumSource
    void keysAreRewritten_tablesAndOpenWindowsKeepTheirTotals(Style style) throws InterruptedException {
        partitions = 3;
        writeToAll("500");
        harness.runToEnd(everyAggregation(keys("v1", style)));
        Savepoint saved = save();
        Serde<String> newKeys = keys("v2", style);

        try (SavepointEdit edit = saved.edit(directory.resolve("edited"))) {
            saved.storeNames()
                    .forEach(name ->
                            edit.rekey(new SavedStore<>(name, keys("v1", style), values()), newKeys, key -> key));
            restore(edit);
        }
        writeToAll("20");
        NAMES.forEach(name -> harness.write("in", List.of(new ProducerRecord<>("in", null, 600_000L, name, "0"))));
        harness.runToEnd(everyAggregation(keys("v2", style)));

        for (String kind : List.of("", " window", " session")) {
            assertThat(totals())
                    .containsAllEntriesOf(Maps.toMap(Lists.transform(NAMES, name -> name + kind), any -> "520"));
        }
    }

    @Test
    void partitionsHaveClosedDifferentWindows_rewritingIsRefused() throws InterruptedException {
        harness.createTopic("wide", 3);
        NAMES.forEach(name -> harness.write("wide", name, "1"));
        harness.write("wide", List.of(new ProducerRecord<>("wide", null, 600_000L, "ann", "1")));
        var builder = new StreamsBuilder();
        builder.stream("wide")
                .groupByKey()
                .windowedBy(TimeWindows.ofSizeWithNoGrace(Duration.ofMinutes(1)))
                .emitStrategy(EmitStrategy.onWindowClose())
                .count(Materialized.as("totals"));
        harness.runToEnd(builder.build());

        assertRekeyIsRefused(key -> key + "!", "only one has emitted");
    }

    @Test
    void twoKeysBecomeOne_rewritingIsRefused() throws InterruptedException {
        harness.write("in", "bob", "1");
        harness.runToEnd(sum(TEXT));

        assertRekeyIsRefused(key -> "all", "two of its keys");
    }

    @Test
    void keysOfAForeignKeyJoinAreRewritten_updatesReachTheirRows() throws InterruptedException {
        List.of("left", "right").forEach(topic -> harness.createTopic(topic, 3));
        NAMES.forEach(name -> harness.write("left", name, "of " + name));
        NAMES.forEach(name -> harness.write("right", "of " + name, "old"));
        Function<String, Topology> join = suffix -> {
            var builder = new StreamsBuilder();
            builder.<String, String>table("left", Materialized.as("lefts"))
                    .join(
                            builder.<String, String>table("right", Materialized.as("rights")),
                            value -> value + suffix,
                            (left, right) -> right,
                            TableJoined.as("j"),
                            Materialized.as("joined"))
                    .toStream()
                    .to("out");
            return builder.build();
        };
        harness.runToEnd(join.apply(""));

        try (SavepointEdit edit = save().edit(directory.resolve("edited"))) {
            for (String name :
                    List.of("lefts", "rights", "joined", "j-subscription-store/left", "j-subscription-store/right")) {
                edit.rekey(new SavedStore<>(name, TEXT, TEXT), TEXT, key -> key + "!");
            }
            restore(edit);
        }
        NAMES.forEach(name -> harness.write("right", "of " + name + "!", "new"));
        harness.runToEnd(join.apply("!"));

        assertThat(totals()).isEqualTo(Maps.toMap(Lists.transform(NAMES, name -> name + "!"), any -> "new"));
    }

    private void assertRekeyIsRefused(Function<String, String> change, String reason) {
        try (SavepointEdit edit = save().edit(directory.resolve("edited"))) {
            assertThatThrownBy(() -> edit.rekey(new SavedStore<>("totals", TEXT, TEXT), TEXT, change))
                    .hasMessageContaining(reason);
        }
    }

    private Topology everyAggregation(Serde<String> keys) {
        Duration minute = Duration.ofMinutes(1);
        return topology(
                keys,
                grouped -> grouped.reduce(Long::sum)
                        .toStream()
                        .merge(grouped.windowedBy(TimeWindows.ofSizeWithNoGrace(minute))
                                .emitStrategy(EmitStrategy.onWindowClose())
                                .reduce(Long::sum)
                                .toStream((window, total) -> window.key() + " window"))
                        .merge(grouped.windowedBy(SessionWindows.ofInactivityGapWithNoGrace(minute))
                                .reduce(Long::sum)
                                .suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded()))
                                .toStream((window, total) -> window.key() + " session")));
    }

    private Topology sum(Serde<String> keys) {
        return topology(
                keys,
                grouped -> grouped.reduce(Long::sum, Materialized.as("totals")).toStream());
    }

    private Topology topology(
            Serde<String> keys, Function<KGroupedStream<String, Long>, KStream<String, Long>> operators) {
        var builder = new StreamsBuilder();
        Repartitioned<String, Long> byName = Repartitioned.with(keys, values()).withName("names");
        operators
                .apply(builder.<String, String>stream("in")
                        .mapValues(text -> Long.parseLong(text))
                        .repartition(partitions == 1 ? byName : byName.withNumberOfPartitions(partitions))
                        .groupByKey())
                .mapValues(total -> String.valueOf(total))
                .to("out", Produced.with(TEXT, TEXT));
        return builder.build();
    }

    private Serde<String> keys(String schema, Style style) {
        return registry.serde(TEXT, schema, style, true);
    }

    /** Also reads keys without an id, as the producers write them. */
    private Serde<String> idOnlyInStores(String schema) {
        Serde<String> withId = keys(schema, Style.BY_SCHEMA);
        return Serdes.serdeFrom(
                withId.serializer(),
                (topic, bytes) -> (bytes[0] == 0 ? withId : TEXT).deserializer().deserialize(topic, bytes));
    }

    private Serde<Long> values() {
        return registry.serde(Serdes.Long(), "cents", Style.BY_TOPIC, false);
    }

    private void writeToAll(String cents) {
        harness.write(
                "in", NAMES.stream().flatMap(name -> Stream.of(name, cents)).toArray(String[]::new));
    }

    private Savepoint save() {
        return Savepoints.of(harness.settings()).create(directory.resolve("saved"));
    }

    private void restore(SavepointEdit edit) {
        Savepoints.of(harness.settings())
                .restore(edit.commit(), RestoreOptions.defaults().overwriting());
    }

    private Map<String, String> totals() {
        Map<String, String> rows = new HashMap<>();
        harness.read("out", TEXT.deserializer())
                .forEach(record -> rows.compute(record.key(), (key, former) -> record.value()));
        return rows;
    }

    /** A handler that skips records must not get the failure. */
    private void assertStops(Topology topology, String reason) {
        try (StreamsApp app = harness.app(
                topology,
                harness.settings(
                        "processing.exception.handler", LogAndContinueProcessingExceptionHandler.class.getName()))) {
            app.start();
            assertThat(AppHarness.awaitFailure(app))
                    .hasMessageContainingAll("store totals", reason)
                    .hasRootCauseInstanceOf(IncompatibleDeploymentException.class);
        }
    }
}
