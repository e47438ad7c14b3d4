package io.streamwright.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.loop.ManualClock;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.spec.StoreLocation;
import io.streamwright.store.committed.Checkpoint;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A few committed changes reach the disk within ten minutes. */
final class PeriodicFlushTest {
    private static final String STORE = "rows";
    private static final long TEN_MINUTES_MS = 600_000;

    @TempDir
    private Path directory;

    private final ManualClock clock = new ManualClock(1_000_000_000);

    @Test
    void storeWithoutAChangelog_isFlushedByALaterCommit() {
        try (TaskStores stores = open(false)) {
            commitAChange(stores);
            clock.advanceMs(TEN_MINUTES_MS);

            commitAChange(stores);

            awaitFlush();
        }
    }

    @Test
    void noFurtherCommit_storeIsFlushedWhileIdle() {
        try (TaskStores stores = open(false)) {
            commitAChange(stores);
            clock.advanceMs(TEN_MINUTES_MS - 1);
            assertThat(stores.flushIfDue()).isFalse();

            clock.advanceMs(1);
            assertThat(stores.flushIfDue()).isTrue();
            awaitFlush();

            clock.advanceMs(TEN_MINUTES_MS);
            assertThat(stores.flushIfDue()).as("nothing has changed").isFalse();
        }
    }

    @Test
    void savedCheckpointIsOld_itsRenewalIsFlushedAtOnce() {
        try (TaskStores stores = open(true)) {
            stores.checkpoint(STORE, new Checkpoint(Uuid.ONE_UUID, clock.nowMs(), 0));
            commitAChange(stores);
        }
        clock.advanceMs(TEN_MINUTES_MS);

        try (TaskStores stores = open(true)) {
            long before = files();
            stores.checkpoint(STORE, new Checkpoint(Uuid.ONE_UUID, clock.nowMs(), stores.position(STORE) + 1));

            await().atMost(Duration.ofSeconds(10)).until(() -> files() != before);
        }
    }

    private TaskStores open(boolean logged) {
        var setup = new TaskSetup(directory);
        setup.clock = clock;
        var store = TaskSetup.strings(StoreLocation.PERSISTENT, STORE);
        return logged
                ? setup.logged(store).open()
                : setup.with(new TaskStore(store.withLoggingDisabled(), Optional.empty(), false))
                        .open();
    }

    private static void commitAChange(TaskStores stores) {
        TaskSetup.<KeyValueStore<String, String>>store(stores, STORE).put("a", "1");
        TaskSetup.commit(stores);
    }

    private void awaitFlush() {
        await().atMost(Duration.ofSeconds(10)).until(() -> files() > 0);
    }

    /** Counts RocksDB's table files, which only a flush creates. */
    private long files() {
        return Arrays.stream(directory.resolve("rocksdb").toFile().list())
                .filter(name -> name.endsWith(".sst"))
                .count();
    }
}
