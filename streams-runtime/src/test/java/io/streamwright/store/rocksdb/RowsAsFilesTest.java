package io.streamwright.store.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.common.primitives.Ints;
import io.streamwright.processor.TaskId;
import io.streamwright.store.committed.BytesIterator;
import io.streamwright.store.committed.CommittedStorage;
import io.streamwright.store.committed.FlushLimits;
import io.streamwright.store.committed.KeyRange;
import io.streamwright.store.committed.StoreLayout;
import io.streamwright.store.committed.StoreUpdate;
import io.streamwright.store.committed.ValueLayout;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Bytes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Many new rows skip the memtable. Copies of a database's files stand for crashes meanwhile. */
final class RowsAsFilesTest {
    private static final List<String> STORES = List.of("left", "right", "small");
    private static final int ROWS = 12_000;

    @TempDir
    private Path directory;

    @Test
    void crashDuringOrAfterABatch_leavesAllStoresAtOneCommit() {
        try (CommittedStorage storage = open("live")) {
            storage.write(batch(1, () -> {}));
            storage.write(batch(2, () -> {}));
            storage.write(batch(3, () -> {
                assertThat(database("live")).isDirectoryContaining("glob:**.ingesting");
                crashInto("writing");
            }));
            crashInto("ingested");
        }

        assertIsAt(2, "writing");
        assertIsAt(3, "ingested");
        assertIsAt(3, "live");
    }

    @Test
    void batchFailsAfterItsFirstFile_itsRetryWritesAll() {
        try (CommittedStorage storage = open("live")) {
            storage.write(batch(1, () -> {}));
            storage.write(batch(2, () -> {}));
            assertThatThrownBy(() -> storage.write(batch(3, () -> {
                        throw new IllegalStateException("failed");
                    })))
                    .hasMessage("failed");
            crashInto("failed");
            storage.write(batch(3, () -> {}));
            assertThat(database("live")).isDirectoryNotContaining("glob:**.ingesting");
        }

        assertIsAt(2, "failed");
        assertIsAt(3, "live");
    }

    /** Each commit lets the rows of the one before expire. */
    private static List<StoreUpdate> batch(int commit, Runnable whileWritingRight) {
        return STORES.stream()
                .map(store -> new StoreUpdate(
                        store,
                        commit,
                        Optional.of(new KeyRange(null, key(commit, 0))),
                        new StoreUpdate.Sorted(
                                rows -> {
                                    for (int row = 0; row < rowsOf(store); row++) {
                                        rows.acceptNew(key(commit, row), new byte[100]);
                                    }
                                    if (store.equals("right")) {
                                        whileWritingRight.run();
                                    }
                                },
                                100L * rowsOf(store))))
                .toList();
    }

    private static int rowsOf(String store) {
        return store.equals("small") ? 1 : ROWS;
    }

    private void assertIsAt(int commit, String name) {
        try (CommittedStorage storage = open(name)) {
            assertThat(database(name)).isDirectoryNotContaining("glob:**.ingesting");
            for (String store : STORES) {
                assertThat(storage.position(store)).hasValue(commit);
                try (BytesIterator rows = storage.store(store).iterate(KeyRange.ALL, true)) {
                    for (int row = 0; row < rowsOf(store); row++, rows.advance()) {
                        assertThat(rows.key()).isEqualTo(key(commit, row));
                    }
                    assertThat(rows.isValid()).isFalse();
                }
            }
        }
    }

    private void crashInto(String name) {
        CrashCopy.of(database("live"), database(name));
    }

    private CommittedStorage open(String name) {
        List<StoreLayout> layouts = STORES.stream()
                .map(store ->
                        new StoreLayout(store, ValueLayout.PLAIN, Optional.of(new TopicPartition(store, 0)), true))
                .toList();
        return new RocksDbStorageProvider()
                .open(new TaskId(0, 0), directory.resolve(name), layouts, FlushLimits.DEFAULT, Map.of());
    }

    private Path database(String name) {
        return directory.resolve(name).resolve("rocksdb");
    }

    private static Bytes key(int commit, int row) {
        return Bytes.wrap(Ints.toByteArray(commit * ROWS + row));
    }
}
