package io.streamwright.store.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.streamwright.loop.ManualClock;
import io.streamwright.processor.TaskId;
import io.streamwright.store.committed.CommittedStorage;
import io.streamwright.store.committed.FlushLimits;
import io.streamwright.store.committed.StoreLayout;
import io.streamwright.store.committed.StoreUpdate;
import io.streamwright.store.committed.ValueLayout;
import io.streamwright.store.rocksdb.RocksDbStorageProvider;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class WriteTurnsTest {
    private final List<String> written = new CopyOnWriteArrayList<>();

    @Test
    void batchDoesNotFitBesideAnother_waitsForIt() throws InterruptedException {
        var turns = new WriteTurns(10, Duration.ofHours(1));
        var second = new Thread(() -> turns.turnFor(50).run(() -> written.add("second")));

        turns.turnFor(6).run(() -> {
            second.start();
            await().until(() -> second.getState() == Thread.State.TIMED_WAITING);
            turns.turnFor(4).run(() -> written.add("small"));
            written.add("first");
        });
        second.join();

        assertThat(written).containsExactly("small", "first", "second");
    }

    @Test
    void batch_isWrittenOnASharedThreadAndKeepsItsFailure() {
        WriteTurns.Turn turn = new WriteTurns(10, Duration.ofHours(1)).turnFor(10);

        assertThatThrownBy(() -> turn.run(() -> {
                    throw new IllegalArgumentException(Thread.currentThread().getName());
                }))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("streamwright-state-writer-");
    }

    @Test
    void otherBatchDoesNotEnd_isWrittenAnyway() {
        var turns = new WriteTurns(10, Duration.ofMillis(1));

        turns.turnFor(10).run(() -> turns.turnFor(10).run(() -> written.add("second")));

        assertThat(written).containsExactly("second");
    }

    @Test
    void workerAwaitsABatch_itDoesNotWaitForItsTurn(@TempDir Path directory) {
        var turns = new WriteTurns(10, Duration.ofHours(1));
        var layout = new StoreLayout("store", ValueLayout.PLAIN, Optional.empty(), false);
        var task = new TaskId(0, 0);
        CommittedStorage disk = new RocksDbStorageProvider()
                .open(task, directory.resolve("task"), List.of(layout), FlushLimits.DEFAULT, Map.of());
        var storage =
                new TieredStorage(task, disk, new StateMemory(turns), 1 << 20, FlushLimits.DEFAULT, new ManualClock());
        storage.write(List.of(new StoreUpdate("store", 1, rows -> rows.accept(Bytes.wrap(new byte[1]), new byte[1]))));

        turns.turnFor(10).run(() -> {
            storage.flush();
            assertThat(CompletableFuture.runAsync(storage::close)).succeedsWithin(Duration.ofSeconds(20));
        });
    }
}
