package io.streamwright.store.rocksdb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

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
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;
import org.rocksdb.WriteOptions;

/** Copies of a database's files stand for crashes at each step of a bulk write. */
final class IngestionTest {
    private static final String STORE = "rows";
    private static final StoreLayout LAYOUT =
            new StoreLayout(STORE, ValueLayout.PLAIN, Optional.of(new TopicPartition("changelog", 0)), true);
    private static final StoreUpdate FIRST = new StoreUpdate(STORE, 2, rows -> {
        rows.accept(key('a'), new byte[] {1});
        rows.accept(key('b'), new byte[] {1});
    });
    private static final StoreUpdate BULK = new StoreUpdate(STORE, 5, rows -> {
        rows.accept(key('a'), null);
        rows.accept(key('b'), new byte[] {2});
        rows.accept(key('c'), new byte[] {2});
    });

    @TempDir
    private Path directory;

    @Test
    void crashAfterTheIngestion_keepsThePositionOfItsEntries() {
        try (CommittedStorage storage = open("live")) {
            storage.write(List.of(FIRST));
            storage.writeInBulk(BULK);
            assertThat(content(storage)).isEqualTo("5: b2 c2");
            crashInto("ingested");

            storage.write(List.of(new StoreUpdate(STORE, 6, rows -> rows.accept(key('b'), null))));
            storage.writeInBulk(new StoreUpdate(STORE, 7, rows -> {}));
        }

        assertThat(contentAfterRestart("ingested")).isEqualTo("5: b2 c2");
        assertThat(contentAfterRestart("live")).isEqualTo("7: c2");
    }

    @Test
    void crashBeforeTheIngestion_completesItOnlyIfItWasPrepared() throws RocksDBException {
        try (CommittedStorage storage = open("live")) {
            storage.write(List.of(FIRST));
        }
        try (var families = ColumnFamilies.open(database("live"), List.of(LAYOUT), 1 << 20, Map.of());
                var withoutLog = new WriteOptions();
                var batch = new WriteBatch()) {
            batch.put(
                    families.positions(),
                    STORE.getBytes(UTF_8),
                    StorePosition.of(LAYOUT, 5).toBytes());
            new Ingestion(families, STORE, withoutLog.setDisableWAL(true))
                    .prepare(
                            rows -> {
                                BULK.changes().forEach(rows);
                                crashInto("writing");
                            },
                            batch);
            crashInto("prepared");
        }

        assertThat(contentAfterRestart("writing")).isEqualTo("2: a1 b1");
        assertThat(contentAfterRestart("prepared")).isEqualTo("5: b2 c2");
    }

    private void crashInto(String name) {
        CrashCopy.of(database("live"), database(name));
    }

    private String contentAfterRestart(String name) {
        try (CommittedStorage storage = open(name)) {
            assertThat(database(name)).isDirectoryNotContaining("glob:**.ingesting");
            return content(storage);
        }
    }

    private static String content(CommittedStorage storage) {
        var text = new StringBuilder(storage.position(STORE).orElseThrow() + ":");
        try (BytesIterator rows = storage.store(STORE).iterate(KeyRange.ALL, true)) {
            for (; rows.isValid(); rows.advance()) {
                text.append(' ').append(rows.key()).append(rows.value()[0]);
            }
        }
        return text.toString();
    }

    private CommittedStorage open(String name) {
        return new RocksDbStorageProvider()
                .open(new TaskId(0, 0), directory.resolve(name), List.of(LAYOUT), FlushLimits.DEFAULT, Map.of());
    }

    private Path database(String name) {
        return directory.resolve(name).resolve("rocksdb");
    }

    private static Bytes key(char letter) {
        return Bytes.wrap(new byte[] {(byte) letter});
    }
}
