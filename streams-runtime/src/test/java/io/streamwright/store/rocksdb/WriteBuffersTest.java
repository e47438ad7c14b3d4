package io.streamwright.store.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import io.streamwright.StreamsConfig;
import io.streamwright.loop.MemoryBudget;
import io.streamwright.processor.TaskId;
import io.streamwright.runtime.InMemoryTempDir;
import io.streamwright.state.RocksDBConfigSetter;
import io.streamwright.store.committed.CommittedStorage;
import io.streamwright.store.committed.FlushLimits;
import io.streamwright.store.committed.StoreLayout;
import io.streamwright.store.committed.StoreUpdate;
import io.streamwright.store.committed.ValueLayout;
import io.streamwright.testing.LongRuns;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.Options;

@LongRuns.Only
final class WriteBuffersTest {
    /** The part of the cache that is for write buffers. */
    private static final long BUDGET_BYTES = Math.max(64L << 20, MemoryBudget.PROCESS.rocksDbCacheBytes() / 4);

    @TempDir(factory = InMemoryTempDir.class)
    Path directory;

    private final List<CommittedStorage> tasks = new ArrayList<>();

    @AfterEach
    void close() {
        tasks.forEach(CommittedStorage::close);
    }

    @Test
    void manyEmptyStores_leaveMostOfTheBudget() {
        long before = RocksDbSettings.CACHE.getPinnedUsage();

        for (int task = 0; task < 50; task++) {
            open(10);
        }

        assertThat(RocksDbSettings.CACHE.getPinnedUsage() - before).isLessThan(BUDGET_BYTES / 3);
    }

    @Test
    void eachTaskWritesOneBatchAndIdles_theirBuffersFitTheBudget() {
        byte[] value = new byte[12 << 20];

        while ((long) tasks.size() * value.length < BUDGET_BYTES * 2) {
            open(1).write(List.of(new StoreUpdate("store-0", 1, rows -> rows.accept(Bytes.wrap(new byte[1]), value))));
        }

        await().untilAsserted(
                        () -> assertThat(RocksDbSettings.CACHE.getPinnedUsage()).isLessThan(BUDGET_BYTES));
    }

    @Test
    void idleTasksHaveFilledTheBudget_aBusyOneDoesNotFlushEachBatch() {
        CommittedStorage busy = open(1);
        int idleBytes = 4 << 20;
        while ((long) tasks.size() * idleBytes < BUDGET_BYTES * 3 / 2) {
            write(open(1), idleBytes);
        }
        await().until(() -> RocksDbSettings.CACHE.getPinnedUsage() < BUDGET_BYTES); // or RocksDB flushes each writer

        for (int batch = 0; batch < 50; batch++) {
            write(busy, 100);
        }

        assertThat(directory.resolve("0_0").resolve(RocksDbStorage.DATABASE)).isDirectoryNotContaining("glob:**.sst");
    }

    @Test
    void oldestDatabaseIsStuckInAWrite_othersDoNotWaitForIt() {
        CommittedStorage stuck = open(1);
        write(stuck, 100);
        Runnable others = () -> {
            for (long bytes = 0; bytes < BUDGET_BYTES; bytes += 8 << 20) {
                write(open(1), 8 << 20);
            }
        };

        stuck.writeInBulk(new StoreUpdate("store-0", 2, rows -> {
            rows.accept(Bytes.wrap(new byte[1]), new byte[1]);
            assertThat(CompletableFuture.runAsync(others)).succeedsWithin(Duration.ofMinutes(1));
        }));
    }

    @Test
    void flushesAreSoFarBehindThatWritesStop_aFurtherFlushSucceeds() {
        CommittedStorage task = open(1, Map.of(StreamsConfig.ROCKSDB_CONFIG_SETTER_CLASS_CONFIG, TwoMemtables.class));

        for (int round = 0; round < 10; round++) {
            write(task, 4 << 20);
            task.flush();
            write(task, 1);
            task.flush();
            assertThatCode(task::flush).doesNotThrowAnyException();
        }
    }

    private static void write(CommittedStorage task, int bytes) {
        task.write(List.of(
                new StoreUpdate("store-0", 1, rows -> rows.accept(Bytes.wrap(new byte[1]), new byte[bytes]))));
    }

    private CommittedStorage open(int stores) {
        return open(stores, Map.of());
    }

    private CommittedStorage open(int stores, Map<String, Object> configs) {
        var id = new TaskId(0, tasks.size());
        List<StoreLayout> layouts = IntStream.range(0, stores)
                .mapToObj(number -> new StoreLayout("store-" + number, ValueLayout.PLAIN, Optional.empty(), false))
                .toList();
        CommittedStorage storage = new RocksDbStorageProvider()
                .open(id, directory.resolve(id.toString()), layouts, FlushLimits.DEFAULT, configs);
        tasks.add(storage);
        return storage;
    }

    public static final class TwoMemtables implements RocksDBConfigSetter {
        @Override
        public void setConfig(String store, Options options, Map<String, Object> configs) {
            options.setMaxWriteBufferNumber(2);
        }

        @Override
        public void close(String store, Options options) {}
    }
}
