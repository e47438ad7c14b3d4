package io.streamwright.change.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.common.io.MoreFiles;
import io.streamwright.KeyValue;
import io.streamwright.StreamsBuilder;
import io.streamwright.Topology;
import io.streamwright.control.Partitioning;
import io.streamwright.errors.IncompatibleDeploymentException;
import io.streamwright.errors.ProducerRetriableTransactionException;
import io.streamwright.json.JsonSerde;
import io.streamwright.kstream.Async;
import io.streamwright.kstream.CombinableReducer;
import io.streamwright.kstream.Delayed;
import io.streamwright.kstream.Grouped;
import io.streamwright.kstream.JoinWindows;
import io.streamwright.kstream.Joined;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.kstream.Produced;
import io.streamwright.kstream.Repartitioned;
import io.streamwright.kstream.StreamJoined;
import io.streamwright.kstream.Suppressed;
import io.streamwright.kstream.TableJoined;
import io.streamwright.kstream.TimeWindows;
import io.streamwright.migration.EarlierState;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.processor.api.Timers;
import io.streamwright.runtime.AppHarness;
import io.streamwright.runtime.InMemoryTempDir;
import io.streamwright.runtime.StreamsApp;
import io.streamwright.savepoint.RestoreOptions;
import io.streamwright.savepoint.SavedStore;
import io.streamwright.savepoint.Savepoint;
import io.streamwright.savepoint.SavepointEdit;
import io.streamwright.savepoint.Savepoints;
import io.streamwright.state.Stores;
import io.streamwright.state.TimerStore;
import io.streamwright.testing.InMemorySink;
import io.streamwright.topology.RowKind;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** 500 cents wait in some operator or internal topic while their field is renamed. */
@Tag("slow")
final class WaitingResultsTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final Serde<String> TEXT = Serdes.String();

    @TempDir(factory = InMemoryTempDir.class)
    private Path directory;

    private AppHarness harness;
    private final InMemorySink<String, Amount> database = new InMemorySink<>();
    private final Set<String> idempotencyKeys = ConcurrentHashMap.newKeySet();

    interface Amount {
        long amount();
    }

    record Total(long cents, String note) implements Amount {
        @Override
        public long amount() {
            return cents;
        }
    }

    record Renamed(long totalCents, String note) implements Amount {
        @Override
        public long amount() {
            return totalCents;
        }
    }

    enum Place {
        SUPPRESSION("w-store"),
        CLOSING_WINDOW("w-store"),
        LEFT_JOIN("w-left-shared-join-store"),
        OUTER_JOIN("w-outer-shared-join-store"),
        GRACE("w-Buffer"),
        TIMER("w"),
        DELAY("w-timers"),
        CALL("w-pending"),
        LARGE_CALL("w-pending"),
        REPARTITION("app-w-repartition"),
        COMBINED("app-w-combined-repartition"),
        REGROUPED("app-w-repartition"),
        FOREIGN_KEY("app-w-subscription-response-topic"),
        SINK("app-w-to-sink-repartition");

        private final String holder;

        Place(String holder) {
            this.holder = holder;
        }

        String topic() {
            return holder.startsWith("app-") ? holder : "app-" + holder + "-changelog";
        }
    }

    @BeforeEach
    void createTopics() {
        harness = new AppHarness(directory.resolve("state"));
        List.of("in", "out").forEach(topic -> harness.createTopic(topic, 1));
        write("ann", 500, 1_000);
    }

    @AfterEach
    void closeLog() {
        harness.close();
    }

    @ParameterizedTest
    @EnumSource
    void fieldIsRenamed_isRefusedUntilTheWaitingValueIsConverted(Place place) {
        Savepoint saved = saveWaiting(place);
        Savepoint tables = renamed(
                saved,
                saved.storeNames().stream()
                        .filter(name -> !name.equals(place.holder))
                        .toList(),
                "tables");
        restore(tables);
        assertRefused(place);

        restore(renamed(tables, List.of(place.holder), "all"));

        assertComesOut(place, "ann");
        assertThat(idempotencyKeys).hasSizeLessThan(2);
    }

    @ParameterizedTest
    @EnumSource
    void keyIsListedAndErased_alsoWithTheRecordOfAnEarlierRelease(Place place) throws IOException {
        Savepoint saved = saveWaiting(place);
        EarlierState.rewrite(
                harness.log(),
                state -> state.withEach(store -> EarlierState.with(
                        store,
                        store.serdes(),
                        store.partitioning().map(WaitingResultsTest::withCoarseKind),
                        store.emitsOnClose())));
        Savepoint earlier = Savepoints.of(harness.settings()).create(directory.resolve("earlier"));
        var rows = new SavedStore<>(place.holder, TEXT, new JsonSerde<>(Total.class));

        for (Savepoint savepoint : List.of(saved, earlier)) {
            if (savepoint.equals(earlier) && place == Place.REGROUPED) {
                assertThatThrownBy(() -> earlier.get(rows, "ann"))
                        .hasMessageContainingAll(place.holder, "not recorded");
            } else {
                assertThat(savepoint.get(rows, "ann"))
                        .extracting(row -> row.key() + "=" + row.value().cents())
                        .containsOnly("ann=500");
            }
            try (SavepointEdit edit = savepoint.edit(Path.of(savepoint.directory() + "-erased"))) {
                assertThat(edit.erase("ann", TEXT.serializer())).containsKey(place.holder);
                for (Path file : MoreFiles.listFiles(edit.commit().directory())) {
                    assertThat(file).content(StandardCharsets.ISO_8859_1).doesNotContain("cents");
                }
            }
        }
    }

    private static Partitioning withCoarseKind(Partitioning rows) {
        RowKind kind = rows.kind();
        return new Partitioning(
                kind.isTopic() ? RowKind.TABLE : kind.hasTimers() ? RowKind.TIMERS : kind,
                rows.owner(),
                rows.sizedBy(),
                rows.keyedBy(),
                rows.windowBytes(),
                rows.windowedInputs(),
                rows.subscribers(),
                rows.laterStores(),
                rows.retentionMs(),
                /* isDeclared= */ false);
    }

    @ParameterizedTest
    @EnumSource(mode = EnumSource.Mode.EXCLUDE, names = "FOREIGN_KEY")
    void keysAreRewritten_resultComesOutUnderTheNewKey(Place place) {
        Savepoint saved = saveWaiting(place);
        List<String> names = Stream.concat(saved.storeNames().stream(), Stream.of(place.holder))
                .distinct()
                .toList();
        try (SavepointEdit edit = renamed(saved, names, "renamed").edit(directory.resolve("rekeyed"))) {
            names.forEach(name -> edit.rekey(new SavedStore<>(name, TEXT, TEXT), TEXT, key -> key + "abel"));
            restore(edit.commit());
        }

        assertComesOut(place, "annabel");
    }

    @Test
    void waitingRecordIsFarFromTheEndOfItsChangelog_isRefused() {
        saveWaiting(Place.SUPPRESSION);
        harness.write(
                Place.SUPPRESSION.topic(),
                IntStream.range(0, 300)
                        .mapToObj(key -> new ProducerRecord<String, String>("", null, 0L, "gone" + key, null))
                        .toList());

        assertRefused(Place.SUPPRESSION);
    }

    @Test
    void bothSidesOfAJoinWait_eachIsConvertedByItself() {
        write("left", 7, 1_000);
        runUntil(
                topology(Place.OUTER_JOIN, true),
                () -> harness.readBytes(Place.OUTER_JOIN.topic()).size() == 2);
        Savepoint saved = Savepoints.of(harness.settings()).create(directory.resolve("saved"));
        String store = Place.OUTER_JOIN.holder;

        assertThatThrownBy(() -> renamed(saved, List.of(store), "both"))
                .hasMessageContainingAll(store + "/left", store + "/right");
        Savepoint right = renamed(saved, List.of(store + "/right"), "right");

        var texts = new SavedStore<>(store, TEXT, TEXT);
        assertThat(right.get(texts, "ann").get(0).value()).contains("\"totalCents\":500");
        assertThat(right.get(texts, "left").get(0).value()).contains("\"cents\":7");
    }

    private Savepoint saveWaiting(Place place) {
        runUntil(
                topology(place, true),
                () -> !harness.readBytes(place.topic()).isEmpty()
                        && (!place.holder.endsWith("pending") || !idempotencyKeys.isEmpty()));
        return Savepoints.of(harness.settings()).create(directory.resolve("saved"));
    }

    private Savepoint renamed(Savepoint savepoint, List<String> names, String target) {
        try (SavepointEdit edit = savepoint.edit(directory.resolve(target))) {
            names.forEach(name -> edit.transform(
                    new SavedStore<>(name, TEXT, new JsonSerde<>(Total.class)),
                    new JsonSerde<>(Renamed.class),
                    row -> new Renamed(row.value().cents(), row.value().note())));
            return edit.commit();
        }
    }

    private void restore(Savepoint savepoint) {
        Savepoints.of(harness.settings())
                .restore(savepoint, RestoreOptions.defaults().overwriting());
    }

    private void assertRefused(Place place) {
        try (StreamsApp app = harness.app(topology(place, false), harness.settings())) {
            assertThatThrownBy(app::start)
                    .isInstanceOf(IncompatibleDeploymentException.class)
                    .hasMessageContainingAll(place.holder + ": its", "field cents", "[totalCents]");
        }
    }

    private void assertComesOut(Place place, String key) {
        write("bob", 1, 600_000);
        Supplier<List<String>> results = () -> Stream.concat(
                        harness.read("out").stream(),
                        database.records().stream()
                                .map(record ->
                                        record.key() + "=" + record.value().amount() + "@"))
                .filter(result -> result.startsWith("ann"))
                .toList();
        runUntil(topology(place, false), () -> !results.get().isEmpty());
        assertThat(results.get()).allMatch(result -> result.startsWith(key + "=500@"));
    }

    private Topology topology(Place place, boolean isOld) {
        Serde<Amount> serde = isOld
                ? serde(Total.class, place == Place.COMBINED ? "app-w-changelog" : place.holder)
                : serde(Renamed.class, "");
        String note = "x".repeat(place == Place.LARGE_CALL ? 600_000 : 1);
        var builder = new StreamsBuilder();
        KStream<String, Amount> in = builder.<String, String>stream("in")
                .mapValues(text ->
                        isOld ? new Total(Long.parseLong(text), note) : new Renamed(Long.parseLong(text), note));
        JoinWindows near = JoinWindows.ofTimeDifferenceWithNoGrace(MINUTE);
        StreamJoined<String, Amount, Amount> joined =
                StreamJoined.with(TEXT, serde, serde).withStoreName("w");
        Function<String, KTable<String, Amount>> table = name -> in.toTable(Materialized.as(name, TEXT, serde));
        KStream<String, Amount> out = switch (place) {
            case SUPPRESSION ->
                table.apply("rows")
                        .suppress(Suppressed.<String>untilTimeLimit(MINUTE, Suppressed.BufferConfig.unbounded())
                                .withName("w"))
                        .toStream();
            case CLOSING_WINDOW ->
                in.groupByKey(Grouped.with(TEXT, serde))
                        .windowedBy(TimeWindows.ofSizeWithNoGrace(MINUTE))
                        .reduce((first, next) -> next)
                        .suppress(Suppressed.untilWindowCloses(Suppressed.BufferConfig.unbounded())
                                .withName("w"))
                        .toStream((window, value) -> window.key());
            case LEFT_JOIN -> in.leftJoin(in.filter((key, value) -> false), (left, right) -> left, near, joined);
            case OUTER_JOIN ->
                in.filter((key, value) -> key.equals("left"))
                        .outerJoin(
                                in.filterNot((key, value) -> key.equals("left")), (left, right) -> right, near, joined);
            case GRACE ->
                in.join(
                        in.toTable(Materialized.<String, Amount>as(
                                        Stores.persistentVersionedKeyValueStore("rows", Duration.ofDays(1)))
                                .withValueSerde(serde)),
                        (left, right) -> left,
                        Joined.with(TEXT, serde, serde, "w", MINUTE));
            case TIMER -> {
                var store = new TimerStore<>("w", TEXT, serde);
                builder.addStateStore(store.builder());
                yield in.process(() -> new Reminder(store), "w");
            }
            case DELAY ->
                in.delay(Delayed.<String, Amount>inEventTime(MINUTE)
                        .withName("w")
                        .withSerdes(TEXT, serde));
            case CALL, LARGE_CALL ->
                in.mapValuesAsync(
                        (key, value, call) -> {
                            if (key.startsWith("ann")) {
                                idempotencyKeys.add(call.idempotencyKey());
                            }
                            return isOld ? new CompletableFuture<Amount>() : CompletableFuture.completedFuture(value);
                        },
                        Async.with(TEXT, serde).withName("w"));
            case REPARTITION -> in.repartition(Repartitioned.with(TEXT, serde).withName("w"));
            case COMBINED ->
                in.groupBy((key, value) -> key, Grouped.with(TEXT, serde))
                        .reduce(CombinableReducer.of((first, next) -> next), Materialized.as("w"))
                        .toStream();
            case REGROUPED ->
                table.apply("rows")
                        .groupBy(KeyValue::pair, Grouped.with("w", TEXT, serde))
                        .reduce((sum, added) -> added, (sum, removed) -> sum)
                        .toStream();
            case FOREIGN_KEY ->
                table.apply("left")
                        .join(table.apply("right"), value -> "ann", (left, right) -> right, TableJoined.as("w"))
                        .toStream();
            case SINK -> {
                in.repartition(Repartitioned.with(TEXT, serde)).writeTo("w", database);
                yield in.filter((key, value) -> false);
            }
        };
        out.mapValues(value -> String.valueOf(value.amount())).to("out", Produced.with(TEXT, TEXT));
        return builder.build();
    }

    /** Returns a serde that leaves the records of one topic unread, after the trial by the task that writes them. */
    private static <T extends Amount> Serde<Amount> serde(Class<T> type, String unread) {
        var json = new JsonSerde<>(type);
        var isTried = new AtomicBoolean();
        return Serdes.serdeFrom(
                (topic, value) -> json.serializer().serialize(topic, type.cast(value)), (topic, bytes) -> {
                    if (topic.equals(unread) && isTried.getAndSet(true)) {
                        throw new ProducerRetriableTransactionException("not yet");
                    }
                    return json.deserializer().deserialize(topic, bytes);
                });
    }

    private void write(String key, long cents, long timestamp) {
        harness.write("in", List.of(new ProducerRecord<>("in", null, timestamp, key, String.valueOf(cents))));
    }

    private void runUntil(Topology topology, Callable<Boolean> condition) {
        try (StreamsApp app = harness.app(
                topology,
                harness.settings("watermark.idle.ms", "0", "dsl.store.suppliers.class", AppHarness.IN_MEMORY))) {
            app.start();
            await().pollInterval(Duration.ofMillis(10)).atMost(AppHarness.LONG).until(condition);
        }
    }

    private static final class Reminder extends ContextualProcessor<String, Amount, String, Amount> {
        private final TimerStore<String, Amount> store;
        private Timers<String, Amount> timers;

        Reminder(TimerStore<String, Amount> store) {
            this.store = store;
        }

        @Override
        public void init(ProcessorContext<String, Amount> context) {
            timers = context.timers(
                    store, timer -> context.forward(new Record<>(timer.key(), timer.payload(), timer.dueMs())));
        }

        @Override
        public void process(Record<String, Amount> record) {
            timers.setInEventTime(record.key(), "due", record.timestamp() + MINUTE.toMillis(), record.value());
        }
    }
}
