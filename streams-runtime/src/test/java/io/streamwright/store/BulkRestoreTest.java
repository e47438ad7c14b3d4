package io.streamwright.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Iterators;
import io.streamwright.loop.ManualClock;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.spec.StoreLocation;
import io.streamwright.store.changelog.RestoreProgress;
import io.streamwright.store.memory.StateMemory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restores of stores that are far behind. */
@Tag("slow")
final class BulkRestoreTest {
    private static final int ROWS = 60_000;

    @TempDir
    private Path directory;

    private final FakeLog log = new FakeLog().recordsPerPoll(5_000);
    private final ManualClock clock = new ManualClock(System.currentTimeMillis()); // files have real dates
    private TaskSetup setup;

    @BeforeEach
    void heapHasRoomForAllRows() {
        setup = new TaskSetup(directory).memoryMaxBytes(48 << 20);
        setup.clock = clock;
    }

    @Test
    void longChangelog_bypassesTheHeapAndIsReadableThroughout() {
        setup.logged(TaskSetup.strings(StoreLocation.PERSISTENT, "rows"));
        FakeLog.Partition changelog = log.partition(TaskSetup.changelogOf("rows"));
        String padding = "x".repeat(300);
        IntStream.range(0, ROWS).forEach(row -> changelog.record("k" + row, row + padding));
        changelog.record("k0", null).record("k1", "new");
        long heapBefore = StateMemory.PROCESS.usedBytes();

        try (TaskStores stores = setup.open();
                var restore = new SingleRestore(log, stores, RestoreProgress.NONE)) {
            KeyValueStore<String, String> rows = TaskSetup.store(stores, "rows");
            while (!restore.step()) {
                long last = stores.position("rows") - 1;
                assertThat(rows.get("k" + last)).isEqualTo(last + padding);
                assertThat(StateMemory.PROCESS.usedBytes() - heapBefore).isLessThan(8 << 20);
            }

            assertThat(rows.get("k0")).isNull();
            assertThat(rows.get("k1")).isEqualTo("new");
            try (var all = rows.all()) {
                assertThat(Iterators.size(all)).isEqualTo(ROWS - 1);
            }
        }
    }

    @Test
    void longChangelogOfFewKeys_staysOnTheHeap() {
        setup.logged(TaskSetup.strings(StoreLocation.PERSISTENT, "rows"));
        FakeLog.Partition changelog = log.partition(TaskSetup.changelogOf("rows"));
        new SplittableRandom(1).ints(ROWS, 0, 10_000).forEach(key -> changelog.record("k" + key, "x".repeat(300)));

        try (TaskStores stores = setup.open();
                var restore = new SingleRestore(log, stores, RestoreProgress.NONE)) {
            while (!restore.step()) {
                assertThat(stores.position("rows")).isPositive();
            }

            assertThat(TaskSetup.<KeyValueStore<String, String>>store(stores, "rows")
                            .get("k0"))
                    .isNotNull();
            assertThat(stores.named("rows").storage().store("rows").cacheMisses())
                    .isZero();
        }
    }

    @Test
    void longChangelogs_areReadThreeAtATimeAndShortestFirst() {
        add("longest", ROWS + 1);
        List.of("a", "b", "c").forEach(name -> add(name, ROWS));
        add("short", 10);

        try (TaskStores stores = setup.open();
                var restore = new SingleRestore(log, stores, RestoreProgress.NONE)) {
            while (stores.position("a") < ROWS) {
                restore.step();
                clock.advance(Duration.ofMillis(200));
            }
            assertThat(Stream.of("b", "c", "short", "longest").map(stores::position))
                    .containsExactly((long) ROWS, (long) ROWS, 10L, 0L);

            restore.step();
            assertThat(stores.position("longest")).isPositive();
        }
    }

    @Test
    void stalledChangelogs_giveWayToALongerOne() {
        add("longest", ROWS + 1);
        List.of("a", "b", "c").forEach(name -> add(name, ROWS).stableAt(0));

        try (TaskStores stores = setup.open();
                var restore = new SingleRestore(log, stores, RestoreProgress.NONE)) {
            restore.step();
            clock.advance(Duration.ofSeconds(1));
            restore.step();

            assertThat(stores.position("longest")).isPositive();
        }
    }

    private FakeLog.Partition add(String store, int offsets) {
        setup.logged(TaskSetup.strings(StoreLocation.IN_MEMORY, store));
        FakeLog.Partition changelog = log.partition(TaskSetup.changelogOf(store));
        IntStream.range(0, offsets).forEach(offset -> changelog.invisible());
        return changelog;
    }
}
