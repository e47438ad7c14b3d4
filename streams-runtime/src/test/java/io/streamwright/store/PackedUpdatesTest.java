package io.streamwright.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;
import static org.assertj.core.api.Assertions.fail;
import static org.awaitility.Awaitility.await;

import io.streamwright.kstream.SessionWindow;
import io.streamwright.kstream.TimeWindow;
import io.streamwright.kstream.UnlimitedWindow;
import io.streamwright.kstream.Window;
import io.streamwright.kstream.Windowed;
import io.streamwright.processor.api.RecordMetadata;
import io.streamwright.state.StoreBuilder;
import io.streamwright.state.Stores;
import io.streamwright.store.spill.SpillArea;
import io.streamwright.store.spill.SpillBudget;
import io.streamwright.store.view.CurrentRecord;
import io.streamwright.topology.HeldUpdate;
import io.streamwright.topology.SourceRecord;
import io.streamwright.topology.StoredRow;
import io.streamwright.topology.TableStore;
import io.streamwright.topology.UndoLog;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A table's cached updates agree with a linked map of objects, while their memory is overwritten and reused. */
final class PackedUpdatesTest {
    private static final String STORE = "table";
    private static final Duration DAY = Duration.ofDays(1);
    private static final int KEYS = 60;

    @TempDir
    private Path directory;

    private final UndoLog undo = new UndoLog();
    private final CurrentRecord current = new CurrentRecord() {
        @Override
        public long timestamp() {
            return 0;
        }

        @Override
        public UndoLog undoLog() {
            return undo;
        }
    };
    private PackedUpdates<Object, String> cache = new PackedUpdates<>(current, TaskSetup.noSpills());
    private final Random random = new Random(112);
    private Map<Object, HeldUpdate<Object, String>> expected = new LinkedHashMap<>();
    private TableStore<Object, String> store;

    enum Kind {
        ROWS(number -> "key" + number),
        ROWS_WITH_HEADERS(number -> "key" + number),
        WINDOWS(number -> new Windowed<>("key" + number / 3, new TimeWindow(number % 3, number % 3 + 10))),
        UNLIMITED_WINDOWS(number -> new Windowed<>("key" + number / 3, new UnlimitedWindow(number % 3))),
        SESSIONS(number -> new Windowed<>("key" + number / 3, new SessionWindow(1, 1 + number % 3)));

        @SuppressWarnings("ImmutableEnumChecker") // the functions have no state
        final IntFunction<Object> keys;

        Kind(IntFunction<Object> keys) {
            this.keys = keys;
        }

        StoreBuilder<?> store() {
            return switch (this) {
                case ROWS ->
                    Stores.timestampedKeyValueStoreBuilder(
                            Stores.inMemoryKeyValueStore(STORE), Serdes.String(), Serdes.String());
                case ROWS_WITH_HEADERS ->
                    Stores.timestampedKeyValueStoreWithHeadersBuilder(
                            Stores.inMemoryKeyValueStore(STORE), Serdes.String(), Serdes.String());
                case WINDOWS, UNLIMITED_WINDOWS ->
                    Stores.timestampedWindowStoreBuilder(
                            Stores.inMemoryWindowStore(STORE, DAY, Duration.ofMillis(10), false),
                            Serdes.String(),
                            Serdes.String());
                case SESSIONS ->
                    Stores.sessionStoreBuilder(
                            Stores.inMemorySessionStore(STORE, DAY), Serdes.String(), Serdes.String());
            };
        }
    }

    @ParameterizedTest
    @EnumSource
    void randomSteps_agreeWithAMap(Kind kind) {
        try (TaskStores stores = new TaskSetup(directory).logged(kind.store()).open()) {
            store = TaskSetup.store(stores, STORE);
            for (int step = 0; step < 5_000; step++) {
                switch (random.nextInt(100)) {
                    case 0 -> drain(kind);
                    case 1, 2, 3, 4 -> writeAndUndo(kind);
                    default -> write(kind);
                }
                Object key = kind.keys.apply(random.nextInt(KEYS));
                assertThat(contentOf(cache.find(store.row(key)))).isEqualTo(contentOf(expected.get(key)));
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void spilledUpdates_agreeWithAMap_andLeaveNothing(Kind kind) {
        var budget = new SpillBudget(4_000);
        var spills = new SpillArea(TaskSetup.TASK, directory, budget);
        spills.open();
        cache = new PackedUpdates<>(current, spills);
        try (TaskStores stores = new TaskSetup(directory).logged(kind.store()).open()) {
            store = TaskSetup.store(stores, STORE);
            for (int step = 0; step < 300; step++) {
                write(kind);
                Object key = kind.keys.apply(random.nextInt(KEYS));
                assertThat(contentOf(cache.find(store.row(key)))).isEqualTo(contentOf(expected.get(key)));
            }
            assertThat(directory.resolve("uncommitted")).isNotEmptyDirectory();

            cache.replaceRows(row -> row);
            assertThat(keysOfAFailingDrain())
                    .isEqualTo(expected.keySet().stream().limit(5).toList());
            List.copyOf(expected.keySet()).subList(0, 5).forEach(expected::remove);
            for (int writes : new int[] {3, 1, 0}) {
                cache.drain(update -> {
                    Object key = keyOf(update);
                    assertThat(contentOf(update)).isEqualTo(contentOf(expected.remove(key)));
                    IntStream.range(0, writes).forEach(_ -> write(kind));
                });
            }

            assertThat(expected).isEmpty();
            assertThat(cache.bytes()).isZero();
            assertThat(budget.usedBytes()).isZero();
            assertThat(directory.resolve("uncommitted")).isEmptyDirectory();
        }
    }

    @ParameterizedTest
    @EnumSource
    void spilledMap_hasTheLastUpdateOfEachKey_andLeavesNothing(Kind kind) {
        assertMapSpills(kind.store(), kind.keys);
    }

    @Test
    void spilledMapOfVersions_hasTheLastUpdateOfEachKey() {
        assertMapSpills(
                Stores.versionedKeyValueStoreBuilder(
                        Stores.persistentVersionedKeyValueStore(STORE, DAY), Serdes.String(), Serdes.String()),
                Kind.ROWS.keys);
    }

    /** The area is not open, as in a task with only in-memory stores. */
    private void assertMapSpills(StoreBuilder<?> builder, IntFunction<Object> keys) {
        var budget = new SpillBudget(4_000);
        var spills = new SpillArea(TaskSetup.TASK, directory.resolve("other"), budget);
        var map = new SpillingUpdateMap<Object, String>(spills);
        Map<Bytes, HeldUpdate<Object, String>> last = new HashMap<>();
        var setup = new TaskSetup(directory);
        setup.headers = headers();
        try (TaskStores stores = setup.logged(builder).open()) {
            store = TaskSetup.store(stores, STORE);
            for (int step = 0; step < 100; step++) {
                Bytes id = Bytes.wrap(new byte[] {(byte) random.nextInt(KEYS)});
                last.put(id, update(keys.apply(step % 9), step % 4 == 0 ? null : "v" + step, headers(), origin()));
                map.put(id, last.get(id));
            }

            assertThat(directory.resolve("other/uncommitted")).isNotEmptyDirectory();
            last.forEach((id, update) -> assertThat(contentOf(map.get(id))).isEqualTo(contentOf(update)));
            map.clear();
            assertThat(last.keySet()).allMatch(id -> map.get(id) == null);
            assertThat(budget.usedBytes()).isZero();
            assertThat(directory.resolve("other/uncommitted")).isEmptyDirectory();
        } finally {
            spills.close();
        }
    }

    @Test
    void directoryCannotBeCreated_updatesStayOnTheHeap() throws IOException {
        Path file = Files.createFile(directory.resolve("file"));
        cache = new PackedUpdates<>(current, new SpillArea(TaskSetup.TASK, file, new SpillBudget(4_000)));
        try (TaskStores stores =
                new TaskSetup(directory).logged(Kind.ROWS.store()).open()) {
            store = TaskSetup.store(stores, STORE);
            IntStream.range(0, 100).forEach(_ -> write(Kind.ROWS));

            assertThat(expected)
                    .allSatisfy((key, update) ->
                            assertThat(contentOf(cache.find(store.row(key)))).isEqualTo(contentOf(update)));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"ROWS", "ROWS_WITH_HEADERS", "WINDOWS", "SESSIONS"})
    void ordinaryUpdate_leavesNoObjectInTheCache(Kind kind) {
        var setup = new TaskSetup(directory);
        setup.headers = headers();
        try (TaskStores stores = setup.logged(kind.store()).open()) {
            store = TaskSetup.store(stores, STORE);
            var origin = new SourceRecord(new TopicPartition("in", 0), 7);
            HeldUpdate<Object, String> update = update(kind.keys.apply(0), "value", headers(), origin);

            cache.merge(update);

            HeldUpdate<Object, String> found = cache.find(update.after());
            assertThat(contentOf(found)).isEqualTo(contentOf(update));
            assertThat(found.after()).isNotSameAs(update.after());
            assertThat(found.before()).isNotSameAs(update.before());
        }
    }

    @Test
    void allUpdatesWereUndone_drainFreesThem() {
        try (TaskStores stores =
                new TaskSetup(directory).logged(Kind.ROWS.store()).open()) {
            store = TaskSetup.store(stores, STORE);
            var origin = new WeakReference<>(mergeAndUndo(new OtherOrigin("in", 0, 7)));

            cache.drain(update -> fail("no update waits"));

            await().until(() -> {
                System.gc();
                return origin.get() == null;
            });
        }
    }

    private List<Object> keysOfAFailingDrain() {
        List<Object> keys = new ArrayList<>();
        assertThatIllegalStateException()
                .isThrownBy(() -> cache.drain(update -> {
                    keys.add(keyOf(update));
                    if (keys.size() == 5) {
                        throw new IllegalStateException();
                    }
                }));
        return keys;
    }

    private static Object keyOf(HeldUpdate<Object, String> update) {
        return update.after().key();
    }

    private RecordMetadata mergeAndUndo(RecordMetadata origin) {
        undo.start();
        cache.merge(update("key", "value", null, origin));
        assertThat(undo.rollBack()).isTrue();
        return origin;
    }

    private void write(Kind kind) {
        Object key = kind.keys.apply(random.nextInt(KEYS));
        int length = random.nextInt(random.nextInt(200) == 0 ? 100_000 : 100);
        HeldUpdate<Object, String> update = update(
                key,
                random.nextInt(6) == 0 ? null : random.nextInt() + "x".repeat(length),
                random.nextBoolean() ? null : headers(),
                origin());
        HeldUpdate<Object, String> earlier = expected.remove(key);

        assertThat(cache.merge(update)).isEqualTo(earlier == null);
        expected.put(key, earlier == null ? update : update.withRows(earlier.before(), update.after()));
    }

    private HeldUpdate<Object, String> update(Object key, String value, Headers headers, RecordMetadata origin) {
        long timestamp = random.nextInt(1_000);
        StoredRow<Object, String> before = store.row(key);
        Window window = key instanceof Windowed<?> windowed ? windowed.window() : null;
        return new HeldUpdate<>(before, store.write(key, value, timestamp, before), window, timestamp, headers, origin);
    }

    private Headers headers() {
        return new RecordHeaders()
                .add("größe", ("" + random.nextInt()).getBytes(UTF_8))
                .add("none", null)
                .add("none", new byte[0]);
    }

    private RecordMetadata origin() {
        return switch (random.nextInt(30)) {
            case 0 -> new OtherOrigin("in", 0, random.nextInt(1_000));
            case 1, 2, 3 -> null;
            default -> new SourceRecord(new TopicPartition("in" + random.nextInt(2), 3), random.nextLong());
        };
    }

    private record OtherOrigin(String topic, int partition, long offset) implements RecordMetadata {}

    private void writeAndUndo(Kind kind) {
        var before = new LinkedHashMap<>(expected);
        undo.start();
        for (int writes = random.nextInt(20); writes >= 0; writes--) {
            write(kind);
        }
        assertThat(undo.rollBack()).isTrue();
        undo.giveUp();
        expected = before;
    }

    /** As in a topology with feedback, some updates write rows again. */
    private void drain(Kind kind) {
        Iterator<Object> keys = new ArrayList<>(expected.keySet()).iterator();
        cache.drain(update -> {
            assertThat(contentOf(update)).isEqualTo(contentOf(expected.remove(keys.next())));
            if (random.nextInt(4) == 0) {
                write(kind);
            }
        });
        assertThat(keys).isExhausted();
    }

    private static List<Object> contentOf(HeldUpdate<Object, String> update) {
        return update == null
                ? null
                : Arrays.asList(
                        update.before().key(),
                        update.before().read(),
                        update.after().key(),
                        update.after().read(),
                        update.after().validToMs(),
                        update.window(),
                        update.timestamp(),
                        update.headers(),
                        update.origin());
    }
}
