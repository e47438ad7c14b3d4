package io.streamwright.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterators;
import com.google.common.collect.Lists;
import com.google.common.reflect.Reflection;
import io.streamwright.kstream.SessionWindow;
import io.streamwright.kstream.Windowed;
import io.streamwright.log.LogRecord;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.SessionStore;
import io.streamwright.state.StoreBuilder;
import io.streamwright.state.Stores;
import io.streamwright.state.WindowStore;
import io.streamwright.store.window.Emitted;
import io.streamwright.topology.StreamTimeKeeper;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.record.TimestampType;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.streams.processor.api.MockProcessorContext;
import org.apache.kafka.streams.processor.internals.InternalProcessorContext;
import org.apache.kafka.streams.processor.internals.RecordBatchingStateRestoreCallback;
import org.apache.kafka.streams.state.ReadOnlySessionStore;
import org.apache.kafka.streams.state.ReadOnlyWindowStore;
import org.apache.kafka.streams.state.internals.RocksDbIndexedTimeOrderedWindowBytesStoreSupplier;
import org.apache.kafka.streams.state.internals.RocksDbTimeOrderedSessionBytesStoreSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The record of emitted results commits, aborts and is restored with a store's windows, and is no window itself. */
final class EmittedTest {
    private static final String STORE = "store";
    private static final Duration SIZE = Duration.ofSeconds(1);
    private static final Duration RETENTION = Duration.ofMinutes(10);
    private static final long RECENT_MS = 1_700_000_000_000L;
    private static final Emitted EMITTED = new Emitted(42, Map.of("closed", 41L, "Zähler", -1L));

    @TempDir
    private Path directory;

    enum Kind {
        WINDOWS,
        WINDOWS_IN_MEMORY,
        WINDOWS_BY_TIME,
        SESSIONS,
        SESSIONS_IN_MEMORY,
        SESSIONS_BY_TIME;

        StoreBuilder<?> ours() {
            return switch (this) {
                case WINDOWS, WINDOWS_BY_TIME ->
                    Stores.windowStoreBuilder(
                            Stores.persistentWindowStore(STORE, RETENTION, SIZE, false),
                            Serdes.String(),
                            Serdes.String());
                case WINDOWS_IN_MEMORY ->
                    Stores.windowStoreBuilder(
                            Stores.inMemoryWindowStore(STORE, RETENTION, SIZE, false),
                            Serdes.String(),
                            Serdes.String());
                case SESSIONS, SESSIONS_BY_TIME ->
                    Stores.sessionStoreBuilder(
                            Stores.persistentSessionStore(STORE, RETENTION), Serdes.String(), Serdes.String());
                case SESSIONS_IN_MEMORY ->
                    Stores.sessionStoreBuilder(
                            Stores.inMemorySessionStore(STORE, RETENTION), Serdes.String(), Serdes.String());
            };
        }

        org.apache.kafka.streams.state.StoreSupplier<?> ofKafkaStreams() {
            return switch (this) {
                case WINDOWS ->
                    org.apache.kafka.streams.state.Stores.persistentWindowStore(STORE, RETENTION, SIZE, false);
                case WINDOWS_IN_MEMORY ->
                    org.apache.kafka.streams.state.Stores.inMemoryWindowStore(STORE, RETENTION, SIZE, false);
                case WINDOWS_BY_TIME ->
                    RocksDbIndexedTimeOrderedWindowBytesStoreSupplier.create(STORE, RETENTION, SIZE, false, true);
                case SESSIONS -> org.apache.kafka.streams.state.Stores.persistentSessionStore(STORE, RETENTION);
                case SESSIONS_IN_MEMORY -> org.apache.kafka.streams.state.Stores.inMemorySessionStore(STORE, RETENTION);
                case SESSIONS_BY_TIME ->
                    new RocksDbTimeOrderedSessionBytesStoreSupplier(STORE, RETENTION.toMillis(), true);
            };
        }
    }

    @ParameterizedTest
    @CsvSource({"WINDOWS, 5", "WINDOWS, 1700000000000", "SESSIONS_IN_MEMORY, 5", "SESSIONS_IN_MEMORY, 1700000000000"})
    void restoreFromTheChangelog_bringsItBack_andNoOtherWindow(Kind kind, long timeMs) {
        List<LogRecord> changelog = changelog(kind, timeMs);

        try (TaskStores stores = open(kind, "restored")) {
            stores.restore(STORE, changelog, 3);

            assertThat(keeper(stores).emitted()).isEqualTo(EMITTED);
            assertThat(keys(stores)).containsExactly("key");
            assertThat(((StreamTimeKeeper) stores.store(STORE)).streamTimeMs()).isEqualTo(timeMs);
        }
    }

    @Test
    void timeZeroHasExpired_recordIsNoTombstone_whichCompactionWouldRemove() {
        LogRecord record = changelog(Kind.WINDOWS, RECENT_MS).get(1);

        assertThat(record.value()).isNotNull();
        assertThat(record.timestamp()).isEqualTo(RECENT_MS);
    }

    @Test
    void storeWithoutWindows_keepsTheCommittedRecord_afterAbortAndReopening() {
        try (TaskStores stores = open(Kind.WINDOWS, "empty")) {
            keeper(stores).log(EMITTED);
            TaskSetup.commit(stores);
            keeper(stores).log(EMITTED.with(43, Map.of()));
            stores.rollback();
            assertThat(keeper(stores).emitted()).isEqualTo(EMITTED);
        }
        try (TaskStores stores = open(Kind.WINDOWS, "empty")) {
            assertThat(keeper(stores).emitted()).isEqualTo(EMITTED);
        }
    }

    @ParameterizedTest
    @EnumSource
    void kafkaStreams_restoresOnlyTheWindows(Kind kind) throws IOException {
        for (long timeMs : new long[] {5, RECENT_MS}) {
            org.apache.kafka.streams.processor.StateStore store =
                    kind.ofKafkaStreams().get();
            RecordBatchingStateRestoreCallback callback =
                    init(store, Files.createDirectory(directory.resolve("kafka-" + timeMs)));
            try {
                // one by one and in reverse, as if the window was written again and the topic compacted
                for (LogRecord record : Lists.reverse(changelog(kind, timeMs))) {
                    callback.restoreBatch(List.of(consumed(record)));
                }

                try (var all = store instanceof ReadOnlyWindowStore<?, ?> windows
                        ? windows.fetchAll(Instant.EPOCH, Instant.ofEpochMilli(RECENT_MS))
                        : ((ReadOnlySessionStore<?, ?>) store).fetch(null, null)) {
                    assertThat(Iterators.size(all)).isOne();
                }
            } finally {
                store.close();
            }
        }
    }

    private static RecordBatchingStateRestoreCallback init(
            org.apache.kafka.streams.processor.StateStore store, Path stateDirectory) {
        var mock = new MockProcessorContext<>(
                new Properties(), new org.apache.kafka.streams.processor.TaskId(0, 0), stateDirectory.toFile());
        List<RecordBatchingStateRestoreCallback> registered = new ArrayList<>();
        store.init(
                Reflection.newProxy(InternalProcessorContext.class, (proxy, method, arguments) -> {
                    if (method.getName().equals("register")) {
                        return registered.add((RecordBatchingStateRestoreCallback) arguments[1]);
                    }
                    return MockProcessorContext.class
                            .getMethod(method.getName(), method.getParameterTypes())
                            .invoke(mock, arguments);
                }),
                store);
        return registered.get(0);
    }

    private static ConsumerRecord<byte[], byte[]> consumed(LogRecord record) {
        return new ConsumerRecord<>(
                "changelog",
                0,
                record.offset(),
                record.timestamp(),
                TimestampType.CREATE_TIME,
                0,
                0,
                record.key(),
                record.value(),
                new RecordHeaders(record.headers()),
                Optional.empty());
    }

    /** Returns the changelog of one window and one emission. */
    private List<LogRecord> changelog(Kind kind, long timeMs) {
        List<LogRecord> changelog = new ArrayList<>();
        TaskSetup setup = new TaskSetup(directory.resolve("written-" + timeMs)).logged(kind.ours());
        setup.timestamp = timeMs;
        try (TaskStores stores = setup.open()) {
            if (stores.store(STORE) instanceof WindowStore) {
                TaskSetup.<WindowStore<String, String>>store(stores, STORE).put("key", "value", timeMs);
            } else {
                TaskSetup.<SessionStore<String, String>>store(stores, STORE)
                        .put(new Windowed<>("key", new SessionWindow(timeMs, timeMs)), "value");
            }
            setup.timestamp = timeMs + 1_000; // the record that closes the window
            keeper(stores).log(EMITTED);
            stores.writeChanges((partition, timestamp, key, value, headers) ->
                    changelog.add(new LogRecord(changelog.size(), timestamp, key, value, headers)));
        }
        return changelog;
    }

    private TaskStores open(Kind kind, String name) {
        return new TaskSetup(directory.resolve(name)).logged(kind.ours()).open();
    }

    private static EmissionKeeper keeper(TaskStores stores) {
        return TaskSetup.store(stores, STORE);
    }

    private static List<String> keys(TaskStores stores) {
        try (KeyValueIterator<Windowed<String>, String> all = stores.store(STORE) instanceof WindowStore
                ? TaskSetup.<WindowStore<String, String>>store(stores, STORE).all()
                : TaskSetup.<SessionStore<String, String>>store(stores, STORE).fetch(null, null)) {
            return Lists.newArrayList(Iterators.transform(all, row -> row.key.key()));
        }
    }
}
