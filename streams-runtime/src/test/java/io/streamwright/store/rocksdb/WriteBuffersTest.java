package io.streamwright.store.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.streamwright.loop.MemoryBudget;
import io.streamwright.processor.TaskId;
import io.streamwright.runtime.InMemoryTempDir;
import io.streamwright.store.committed.CommittedStorage;
import io.streamwright.store.committed.FlushLimits;
import io.streamwright.store.committed.StoreLayout;
import io.streamwright.store.committed.StoreUpdate;
import io.streamwright.store.committed.ValueLayout;
import io.streamwright.testing.LongRuns;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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

        // The charge can exceed the use by a third, both when a write checks it and now.
        await().untilAsserted(
                        () -> assertThat(RocksDbSettings.CACHE.getPinnedUsage()).isLessThan(BUDGET_BYTES * 16 / 9));
    }

    private CommittedStorage open(int stores) {
        var id = new TaskId(0, tasks.size());
        List<StoreLayout> layouts = IntStream.range(0, stores)
                .mapToObj(number -> new StoreLayout("store-" + number, ValueLayout.PLAIN, Optional.empty(), false))
                .toList();
        CommittedStorage storage = new RocksDbStorageProvider()
                .open(id, directory.resolve(id.toString()), layouts, FlushLimits.DEFAULT, Map.of());
        tasks.add(storage);
        return storage;
    }
}
