package io.streamwright.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.streamwright.KeyValue;
import io.streamwright.kstream.SessionWindow;
import io.streamwright.kstream.Windowed;
import io.streamwright.loop.ManualClock;
import io.streamwright.processor.StateStore;
import io.streamwright.runtime.status.HungWorkers;
import io.streamwright.runtime.status.StatusBoard;
import io.streamwright.state.AggregationWithHeaders;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.SessionStore;
import io.streamwright.state.SessionStoreWithHeaders;
import io.streamwright.state.StoreBuilder;
import io.streamwright.state.Stores;
import io.streamwright.state.TimestampedKeyValueStore;
import io.streamwright.state.TimestampedKeyValueStoreWithHeaders;
import io.streamwright.state.TimestampedWindowStore;
import io.streamwright.state.ValueAndTimestamp;
import io.streamwright.state.ValueTimestampHeaders;
import io.streamwright.state.VersionedKeyValueStore;
import io.streamwright.state.WindowStore;
import io.streamwright.state.spec.BuiltInKeyValueStore;
import io.streamwright.store.committed.StoreInvariantException;
import io.streamwright.testing.KafkaNames;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.Consumer;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Changes the format of stores that have local state. No changelog is read, so all rows come from the disk. */
@KafkaNames.Replacement
final class FormatChangeTest {
    private static final String STORE = "rows";
    private static final Serde<String> TEXT = Serdes.String();
    private static final Duration HOUR = Duration.ofHours(1);

    @Test
    void plainToTimestampedToHeaders_keepsRowsAndPosition(@TempDir Path directory) {
        long position = commit(directory, plain(), (KeyValueStore<String, String> store) -> store.put("old", "1"));
        assertThat(position).isPositive();
        assertThat(commit(directory, timestamped(), store -> {})).isEqualTo(position);
        commit(directory, timestamped(), store -> store.put("new", ValueAndTimestamp.make("2", 20)));

        commit(directory, withHeaders(), store -> {
            assertThat(store.get("old")).isEqualTo(ValueTimestampHeaders.make("1", -1, new RecordHeaders()));
            assertThat(store.get("new")).isEqualTo(ValueTimestampHeaders.make("2", 20, new RecordHeaders()));
        });
    }

    @Test
    void windowStoreGetsTimestamps_keepsWindowsAndTheirExpiry(@TempDir Path directory) {
        long startMs = 2 * HOUR.toMillis();
        commit(
                directory,
                Stores.windowStoreBuilder(Stores.persistentWindowStore(STORE, HOUR, HOUR, false), TEXT, TEXT),
                (WindowStore<String, String> store) -> store.put("a", "1", startMs));

        commit(
                directory,
                Stores.timestampedWindowStoreBuilder(
                        Stores.persistentTimestampedWindowStore(STORE, HOUR, HOUR, false), TEXT, TEXT),
                (TimestampedWindowStore<String, String> store) -> {
                    store.put("a", ValueAndTimestamp.make("expired", 0), 0);
                    try (var windows = store.fetch("a", 0, startMs)) {
                        assertThat(windows)
                                .toIterable()
                                .containsExactly(KeyValue.pair(startMs, ValueAndTimestamp.make("1", -1)));
                    }
                });
    }

    @Test
    void sessionStoreGetsHeaders_keepsSessions(@TempDir Path directory) {
        commit(
                directory,
                Stores.sessionStoreBuilder(Stores.persistentSessionStore(STORE, HOUR), TEXT, TEXT),
                (SessionStore<String, String> store) -> store.put(new Windowed<>("a", new SessionWindow(1, 2)), "1"));

        commit(
                directory,
                Stores.sessionStoreWithHeadersBuilder(
                        Stores.persistentSessionStoreWithHeaders(STORE, HOUR), TEXT, TEXT),
                (SessionStoreWithHeaders<String, String> store) -> assertThat(store.fetchSession("a", 1, 2))
                        .isEqualTo(AggregationWithHeaders.make("1", new RecordHeaders())));
    }

    @Test
    void storeWouldLoseItsHeaders_isRefusedAndKeepsThem(@TempDir Path directory) {
        var row = ValueTimestampHeaders.make("1", 10, new RecordHeaders().add("origin", new byte[] {1}));
        commit(directory, withHeaders(), store -> store.put("a", row));

        assertThatThrownBy(() -> commit(directory, timestamped(), store -> {}))
                .isInstanceOf(StoreInvariantException.class)
                .hasMessageContainingAll(STORE, "would lose", "delete that directory");

        commit(directory, withHeaders(), store -> assertThat(store.get("a")).isEqualTo(row));
    }

    @Test
    void versionedStoreBecomesTimestamped_isRestoredFromTheStart(@TempDir Path directory) {
        commit(
                directory,
                Stores.versionedKeyValueStoreBuilder(Stores.persistentVersionedKeyValueStore(STORE, HOUR), TEXT, TEXT),
                (VersionedKeyValueStore<String, String> store) -> store.put("a", "1", 10));

        assertThat(commit(directory, timestamped(), store -> {})).isZero();
    }

    @Test
    void plainStoreGetsATimeToLive_isRestoredFromTheStart(@TempDir Path directory) {
        commit(directory, plain(), store -> store.put("a", "1"));
        var byTime = ((BuiltInKeyValueStore) Stores.persistentTimestampedKeyValueStore(STORE)).withRowsByTime();

        assertThat(commit(directory, Stores.timestampedKeyValueStoreBuilder(byTime, TEXT, TEXT), store -> {}))
                .isZero();
    }

    @Test
    void conversionOutlastsThePollInterval_workerIsNotHung(@TempDir Path directory) {
        commit(directory, plain(), store -> store.put("a", "1"));
        var clock = new ManualClock();
        HungWorkers hung = new StatusBoard(clock).hungWorkers();
        try (HungWorkers.Watch watch = hung.watch("worker", 1_000, directory)) {
            watch.pollEnded(clock.monotonicMs());
            clock.advanceMs(1_000);
            commit(directory, plain(), store -> {});
            assertThat(hung.workers()).isNotEmpty();

            commit(directory, timestamped(), store -> {});

            assertThat(hung.workers()).isEmpty();
            clock.advanceMs(1_000);
            assertThat(hung.workers()).isNotEmpty();
        }
    }

    private static StoreBuilder<KeyValueStore<String, String>> plain() {
        return Stores.keyValueStoreBuilder(Stores.persistentKeyValueStore(STORE), TEXT, TEXT);
    }

    private static StoreBuilder<TimestampedKeyValueStore<String, String>> timestamped() {
        return Stores.timestampedKeyValueStoreBuilder(Stores.persistentTimestampedKeyValueStore(STORE), TEXT, TEXT);
    }

    private static StoreBuilder<TimestampedKeyValueStoreWithHeaders<String, String>> withHeaders() {
        return Stores.timestampedKeyValueStoreWithHeadersBuilder(
                Stores.persistentTimestampedKeyValueStoreWithHeaders(STORE), TEXT, TEXT);
    }

    /** Opens the store, commits what {@code work} writes, and returns the store's position. */
    private static <S extends StateStore> long commit(Path directory, StoreBuilder<S> builder, Consumer<S> work) {
        try (TaskStores stores = new TaskSetup(directory).logged(builder).open()) {
            work.accept(TaskSetup.store(stores, STORE));
            TaskSetup.commit(stores);
            return stores.position(STORE);
        }
    }
}
