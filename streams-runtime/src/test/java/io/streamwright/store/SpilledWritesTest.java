package io.streamwright.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.collect.Lists;
import io.streamwright.errors.StreamsRebalancingException;
import io.streamwright.kstream.SessionWindow;
import io.streamwright.kstream.Windowed;
import io.streamwright.runtime.InMemoryTempDir;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.SessionStore;
import io.streamwright.state.StoreBuilder;
import io.streamwright.state.Stores;
import io.streamwright.state.TimestampedKeyValueStore;
import io.streamwright.state.ValueAndTimestamp;
import io.streamwright.state.VersionedKeyValueStore;
import io.streamwright.state.WindowStore;
import io.streamwright.state.spec.BufferStoreSpec;
import io.streamwright.state.spec.BuiltInKeyValueStore;
import io.streamwright.state.spec.StoreLocation;
import io.streamwright.store.committed.KeyRange;
import io.streamwright.store.spill.SpillBudget;
import io.streamwright.topology.RowsByTime;
import io.streamwright.topology.TimeOrderedBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A store whose uncommitted writes continue on disk behaves as one that keeps them on the heap. */
final class SpilledWritesTest {
    private static final String STORE = "rows";
    private static final String OTHER = "other";
    private static final Serde<String> TEXT = Serdes.String();
    private static final Duration RETENTION = Duration.ofMinutes(2);
    private static final int WRITES = 200;

    @TempDir(factory = InMemoryTempDir.class)
    private Path directory;

    private final SpillBudget budget = new SpillBudget(4_000);

    enum Kind {
        ROWS,
        ROWS_BY_TIME,
        SUPPLIED_ROWS,
        WINDOWS,
        SESSIONS,
        VERSIONS,
        SUPPRESSED;

        StoreBuilder<?> store() {
            return switch (this) {
                case ROWS -> TaskSetup.strings(StoreLocation.PERSISTENT, STORE);
                case ROWS_BY_TIME ->
                    Stores.timestampedKeyValueStoreBuilder(
                            ((BuiltInKeyValueStore) Stores.persistentKeyValueStore(STORE)).withRowsByTime(),
                            TEXT,
                            TEXT);
                case SUPPLIED_ROWS -> Stores.keyValueStoreBuilder(new CountingSupplier(STORE), TEXT, TEXT);
                case WINDOWS ->
                    Stores.windowStoreBuilder(
                            Stores.persistentWindowStore(STORE, RETENTION, Duration.ofSeconds(1), false), TEXT, TEXT);
                case SESSIONS ->
                    Stores.sessionStoreBuilder(Stores.persistentSessionStore(STORE, RETENTION), TEXT, TEXT);
                case VERSIONS ->
                    Stores.versionedKeyValueStoreBuilder(
                            Stores.persistentVersionedKeyValueStore(STORE, RETENTION), TEXT, TEXT);
                case SUPPRESSED -> new BufferStoreSpec<>(STORE, TEXT, TEXT, true, Map.of(), false).builder();
            };
        }

        /** Writes a row, and returns what a read of the store gives then. */
        Object write(TaskStores stores, String key, String value, long timeMs) {
            return switch (this) {
                case ROWS, SUPPLIED_ROWS -> {
                    KeyValueStore<String, String> store = TaskSetup.store(stores, STORE);
                    store.put(key, value);
                    yield store.get("key 1");
                }
                case ROWS_BY_TIME -> {
                    TimestampedKeyValueStore<String, String> store = TaskSetup.store(stores, STORE);
                    store.put(key, ValueAndTimestamp.make(value, timeMs));
                    yield ((RowsByTime<?>) store).keysNotAfter(timeMs, 3);
                }
                case WINDOWS -> {
                    WindowStore<String, String> store = TaskSetup.store(stores, STORE);
                    store.put(key, value, timeMs);
                    yield listOf(store.fetch(key, timeMs - 60_000, timeMs));
                }
                case SESSIONS -> {
                    SessionStore<String, String> store = TaskSetup.store(stores, STORE);
                    store.put(new Windowed<>(key, new SessionWindow(timeMs, timeMs)), value);
                    yield listOf(store.backwardFetch(key));
                }
                case VERSIONS -> {
                    VersionedKeyValueStore<String, String> store = TaskSetup.store(stores, STORE);
                    yield Arrays.asList(store.put(key, value, timeMs), store.get(key, timeMs - 1));
                }
                case SUPPRESSED -> {
                    TimeOrderedBuffer<String, String> buffer = TaskSetup.store(stores, STORE);
                    buffer.advance(timeMs);
                    buffer.put(
                            timeMs,
                            new TimeOrderedBuffer.Update<>(
                                    key, value, null, timeMs, new RecordHeaders(), Optional.empty()));
                    yield value == null ? buffer.takeFirst().read().key() : buffer.records();
                }
            };
        }
    }

    @ParameterizedTest
    @EnumSource
    void readsChangelogAndCommittedRows_equalThoseWithoutSpills(Kind kind) {
        List<Object> onHeap = history(kind, directory.resolve("heap"), new SpillBudget(Long.MAX_VALUE), false);
        List<Object> spilled = history(kind, directory.resolve("disk"), budget, true);

        assertThat(spilled).containsExactlyElementsOf(onHeap);
        assertThat(budget.usedBytes()).isZero();
    }

    /** Runs transactions of which each begins while the one before commits. The fourth and fifth roll back. */
    private static List<Object> history(Kind kind, Path directory, SpillBudget budget, boolean spills) {
        TaskSetup setup = new TaskSetup(directory)
                .spillBudget(budget)
                .logged(kind.store())
                .logged(TaskSetup.strings(StoreLocation.PERSISTENT, OTHER));
        List<Object> seen = new ArrayList<>();
        Random random = new Random(1);
        try (TaskStores stores = setup.open()) {
            Map<TopicPartition, Long> committing = null;
            for (int transaction = 0; transaction < 7; transaction++) {
                for (int write = 0; write < (transaction == 1 ? 1 : WRITES); write++) {
                    setup.timestamp += 500;
                    String value = random.nextInt(5) == 0 ? null : "value " + setup.timestamp;
                    seen.add(kind.write(stores, "key " + random.nextInt(40), value, setup.timestamp));
                }
                TaskSetup.<KeyValueStore<String, String>>store(stores, OTHER).put("last", "" + transaction);
                if (transaction == 4) {
                    stores.rollback();
                    committing = null;
                    continue;
                }
                if (committing != null) {
                    stores.commit(committing);
                }
                committing = log(stores, seen);
                stores.seal();
                seen.add(entriesOf(stores, STORE));
            }
            stores.commit(committing);
            seen.add(entriesOf(stores, STORE));
            assertThat(directory.resolve("uncommitted").toFile().list()).isEqualTo(spills ? new String[0] : null);
        }
        try (TaskStores stores = setup.open()) {
            seen.addAll(List.of(entriesOf(stores, STORE), entriesOf(stores, OTHER), stores.changelogPositions()));
        }
        return seen;
    }

    private static Map<TopicPartition, Long> log(TaskStores stores, List<Object> seen) {
        Map<TopicPartition, Long> next = new HashMap<>(stores.changelogPositions());
        stores.writeChanges((changelog, timestamp, key, value, headers) -> {
            seen.add(Arrays.deepToString(new Object[] {changelog, timestamp, key, value, headers}));
            next.merge(changelog, 1L, Long::sum);
        });
        return next;
    }

    private static List<String> entriesOf(TaskStores stores, String store) {
        List<String> entries = new ArrayList<>();
        try (MergedIterator all = stores.bytes(store).iterate(KeyRange.ALL, true)) {
            for (; all.isValid(); all.advance()) {
                entries.add(all.key() + "=" + Arrays.toString(all.value()));
            }
        }
        return entries;
    }

    private static List<?> listOf(KeyValueIterator<?, ?> rows) {
        try (rows) {
            return Lists.newArrayList(rows);
        }
    }

    @Test
    void queryOfACommitInFlight_keepsItsRowsUntilItCloses() {
        try (TaskStores stores = rows().open()) {
            Map<TopicPartition, Long> offsets = commitWithoutApplying(stores);

            try (KeyValueIterator<String, String> rows = query(stores)) {
                stores.commit(offsets);
                fill(stores, "b");
                TaskSetup.commit(stores);

                assertThat(directory.resolve("uncommitted")).isNotEmptyDirectory();
                assertThat(Lists.newArrayList(rows)).hasSize(WRITES).allMatch(row -> row.value.equals("a"));
            }
            assertThat(directory.resolve("uncommitted")).isEmptyDirectory();
        }
    }

    @Test
    void successfulCommitIsRolledBack_queryIsRefusedUntilTheRestore() {
        try (TaskStores stores = rows().open()) {
            commitWithoutApplying(stores);

            stores.rollback();

            assertThatThrownBy(() -> query(stores)).isInstanceOf(StreamsRebalancingException.class);
        }
    }

    private TaskSetup rows() {
        return new TaskSetup(directory).spillBudget(budget).logged(Kind.ROWS.store());
    }

    private static Map<TopicPartition, Long> commitWithoutApplying(TaskStores stores) {
        stores.view().caughtUp();
        fill(stores, "a");
        Map<TopicPartition, Long> offsets = TaskSetup.write(stores);
        stores.seal();
        stores.committing(Map.of()).decide(true);
        return offsets;
    }

    private static void fill(TaskStores stores, String value) {
        KeyValueStore<String, String> store = TaskSetup.store(stores, STORE);
        for (int row = 0; row < WRITES; row++) {
            store.put("key " + row, value);
        }
    }

    @SuppressWarnings("unchecked") // the test has built the store
    private static KeyValueIterator<String, String> query(TaskStores stores) {
        return stores.view()
                .ask(STORE, false, store -> ((KeyValueStore<String, String>) store).all())
                .value();
    }
}
