package io.streamwright.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.common.collect.Iterators;
import io.streamwright.metrics.AppMetrics;
import io.streamwright.state.Stores;
import io.streamwright.state.WindowStore;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.metrics.MetricConfig;
import org.apache.kafka.common.serialization.Serdes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the rows of a join cost in RocksDB, when each commit is flushed and few of them fit into memory. */
final class JoinRowsOnDiskTest {
    private static final String STORE = "join";
    private static final int KEYS = 2_000;
    private static final int COMMITS = 50;
    private static final Duration LONG_RETENTION = Duration.ofHours(2);

    @TempDir
    private Path directory;

    private AppMetrics metrics;

    @AfterEach
    void close() {
        metrics.close();
    }

    @Test
    void rowsThatAreOnlyReadWhileRecent_areNeitherReadFromDiskNorCompacted() {
        try (TaskStores stores = open(LONG_RETENTION, true)) {
            fill(stores);
            assertThat(stores.named(STORE).storage().store(STORE).cacheMisses()).isZero();
            assertThat(metric("number-open-files"))
                    .as("RocksDB usually stops writes at 36")
                    .isGreaterThan(40);
        }
        metrics.close();

        try (TaskStores stores = open(LONG_RETENTION, true)) {
            assertThat(count(stores, 7, 0)).isEqualTo(COMMITS);
            awaitCompaction();
        }
    }

    @Test
    @Tag("slow")
    void manyLateRecords_endTheWait() {
        try (TaskStores stores = open(LONG_RETENTION, true)) {
            fill(stores);
            for (int key = 0; key < KEYS; key++) {
                assertThat(count(stores, key, 0)).isEqualTo(COMMITS);
            }
            awaitCompaction();
        }
    }

    @Test
    @Tag("slow")
    void replacedRows_endTheWait() {
        try (TaskStores stores = open(LONG_RETENTION, false)) {
            fill(stores);
            for (int commit = 0; commit < COMMITS / 2; commit++) {
                commit(stores, COMMITS);
            }
            awaitCompaction();
        }
    }

    @Test
    @Tag("slow")
    void expiredRows_doNotPileUp() {
        try (TaskStores stores = open(Duration.ofMinutes(2), true)) {
            for (int minute = 1; minute <= COMMITS; minute++) {
                commit(stores, minute * 60_000L);
            }
            awaitCompaction();
        }
    }

    private TaskStores open(Duration retention, boolean duplicates) {
        TaskStores stores = new TaskSetup(directory)
                .memoryMaxBytes(2 << 20)
                .logged(Stores.windowStoreBuilder(
                        Stores.persistentWindowStore(STORE, retention, Duration.ofMillis(2), duplicates),
                        Serdes.Integer(),
                        Serdes.Long()))
                .open();
        metrics = new AppMetrics("test", new MetricConfig(), List.of(), false);
        stores.named(STORE).storage().publishMetrics(STORE, metrics.instanceGroup("state"));
        return stores;
    }

    private void fill(TaskStores stores) {
        for (int timeMs = 1; timeMs <= COMMITS; timeMs++) {
            commit(stores, timeMs);
            for (int key = 0; key < KEYS; key += 10) {
                assertThat(count(stores, key, timeMs)).isOne();
            }
        }
    }

    /** Waits for the commit's file too, because RocksDB merges flushes that it has fallen behind with. */
    private void commit(TaskStores stores, long timeMs) {
        WindowStore<Integer, Long> rows = TaskSetup.store(stores, STORE);
        for (int key = 0; key < KEYS; key++) {
            rows.put(key, timeMs, timeMs);
        }
        TaskSetup.commit(stores);
        stores.named(STORE).storage().flush();
        stores.named(STORE).storage().flush(); // waits until the first has reached RocksDB
        await().pollInterval(Duration.ofMillis(1)).until(() -> metric("num-immutable-mem-table") == 0);
    }

    private static int count(TaskStores stores, int key, long fromMs) {
        try (var found =
                TaskSetup.<WindowStore<Integer, Long>>store(stores, STORE).fetch(key, fromMs, Long.MAX_VALUE)) {
            return Iterators.size(found);
        }
    }

    private void awaitCompaction() {
        await().untilAsserted(() -> assertThat(metric("number-open-files")).isLessThan(15));
    }

    private long metric(String name) {
        return metrics.metrics().values().stream()
                .filter(metric -> metric.metricName().name().equals(name))
                .mapToLong(metric -> ((Number) metric.metricValue()).longValue())
                .findAny()
                .orElseThrow();
    }
}
