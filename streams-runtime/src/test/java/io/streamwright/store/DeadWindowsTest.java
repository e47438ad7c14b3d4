package io.streamwright.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.streamwright.kstream.SessionWindow;
import io.streamwright.kstream.Windowed;
import io.streamwright.log.LogRecord;
import io.streamwright.state.SessionStore;
import io.streamwright.state.StoreBuilder;
import io.streamwright.state.Stores;
import io.streamwright.state.WindowStore;
import io.streamwright.store.window.SessionKey;
import io.streamwright.store.window.WindowHeader;
import io.streamwright.store.window.WindowKey;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A commit logs no session or window that its own transaction has created and ended, unless a restore needs it. */
final class DeadWindowsTest {
    private static final String STORE = "store";
    private static final Duration RETENTION = Duration.ofMinutes(2);

    @TempDir
    private Path directory;

    private TaskSetup setup;
    private TaskStores stores;
    private final List<LogRecord> changelog = new ArrayList<>();

    @AfterEach
    void close() {
        stores.close();
    }

    @Test
    void sessionGrowsWithinATransaction_onlyItsLastFormIsLogged() {
        openSessions();
        for (long timeMs = 1; timeMs <= 100; timeMs++) {
            grow(timeMs);
        }

        assertThat(sessionEnds(seal())).containsExactly("100");
    }

    @Test
    void sessionIsCommittedOrInFlight_itsTombstoneIsLogged() {
        openSessions();
        grow(1);
        seal();
        grow(2);
        grow(3);
        commit();

        assertThat(sessionEnds(seal())).containsExactly("no 1", "3");
        commit();
        grow(4);
        grow(5);
        assertThat(sessionEnds(seal())).containsExactly("no 3", "5");
    }

    @ParameterizedTest(name = "end={0}, timestamp={1}")
    @CsvSource({"900, 1", "2, 900"})
    void deletedSessionIsTheNewest_aRestoreGetsTheSameTimes(long endMs, long timestamp) {
        openSessions();
        grow(5);
        SessionStore<String, Long> sessions = TaskSetup.store(stores, STORE);
        var other = new Windowed<>("other", new SessionWindow(0, endMs));
        setup.timestamp = timestamp;
        sessions.put(other, 1L);
        sessions.fetch("other").close();
        sessions.remove(other);
        seal();
        commit();
        byte[] header = stores.bytes(STORE).get(WindowHeader.KEY);

        stores.reset(STORE);
        stores.restore(STORE, changelog, changelog.size());

        assertThat(stores.bytes(STORE).get(WindowHeader.KEY)).isEqualTo(header);
    }

    @Test
    void windowsExpireWithinATransaction_onlyThoseOfEarlierTimesAreLogged() {
        open(Stores.windowStoreBuilder(
                Stores.persistentWindowStore(STORE, RETENTION, Duration.ofSeconds(1), false),
                Serdes.String(),
                Serdes.Long()));
        WindowStore<String, Long> windows = TaskSetup.store(stores, STORE);
        windows.put("key", 1L, 1_000);
        seal();
        commit();

        for (long timeMs : List.of(1_000L, 2_000L, 100_000L, 600_000L, 601_000L)) {
            windows.put("key", 2L, timeMs);
        }

        assertThat(seal()).map(record -> WindowKey.startOf(record.key())).containsExactly(1_000L, 600_000L, 601_000L);
        commit();
        assertThat(stores.bytes(STORE).approximateEntries())
                .as("with the header")
                .isEqualTo(3);
    }

    private void openSessions() {
        open(Stores.sessionStoreBuilder(
                Stores.persistentSessionStore(STORE, RETENTION), Serdes.String(), Serdes.Long()));
    }

    private void open(StoreBuilder<?> store) {
        setup = new TaskSetup(directory).logged(store);
        stores = setup.open();
    }

    /** Does what an aggregation does with a record. */
    private void grow(long timeMs) {
        setup.timestamp = timeMs;
        SessionStore<String, Long> sessions = TaskSetup.store(stores, STORE);
        try (var found = sessions.fetch("key")) {
            found.forEachRemaining(session -> sessions.remove(session.key));
        }
        sessions.put(new Windowed<>("key", new SessionWindow(1, timeMs)), timeMs);
    }

    private List<LogRecord> seal() {
        int start = changelog.size();
        stores.writeChanges((partition, timestamp, key, value, headers) ->
                changelog.add(new LogRecord(changelog.size(), timestamp, key, value, headers)));
        stores.seal();
        return List.copyOf(changelog.subList(start, changelog.size()));
    }

    private void commit() {
        stores.commit(Map.of(TaskSetup.changelogOf(STORE), (long) changelog.size()));
    }

    private static List<String> sessionEnds(List<LogRecord> records) {
        return records.stream()
                .map(record -> (record.value() == null ? "no " : "") + SessionKey.endOf(record.key()))
                .toList();
    }
}
