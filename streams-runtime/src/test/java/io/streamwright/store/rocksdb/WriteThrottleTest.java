package io.streamwright.store.rocksdb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.ConcurrentTaskLimiterImpl;
import org.rocksdb.DBOptions;
import org.rocksdb.FlushOptions;
import org.rocksdb.Options;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteOptions;

final class WriteThrottleTest {
    private static final long BATCH_BYTES = 16 << 20;

    @Test
    void compactionGetsNoThread_writesWaitForALimitedTimeUntilItHasRun(@TempDir Path directory)
            throws RocksDBException {
        try (DBOptions shared = RocksDbSettings.database();
                ColumnFamilyOptions family = RocksDbSettings.columnFamily(BATCH_BYTES);
                var compactions = new ConcurrentTaskLimiterImpl("compactions", 0);
                var options = new Options(shared, family.setCompactionThreadLimiter(compactions));
                RocksDB database = RocksDB.open(options, directory.toString())) {
            var throttle = new WriteThrottle(database, database.getDefaultColumnFamily(), family);
            assertThat(throttle.pauseMs(BATCH_BYTES, 0)).isZero();

            addFilesWithoutAStall(database, 24);
            assertThat(throttle.pauseMs(BATCH_BYTES, 0)).isBetween(1L, WriteThrottle.MAX_PAUSE_MS - 1);

            addFilesWithoutAStall(database, 16);
            assertThat(throttle.pauseMs(BATCH_BYTES, 0)).isEqualTo(WriteThrottle.MAX_PAUSE_MS);
            var restarted = new WriteThrottle(database, database.getDefaultColumnFamily(), family);
            assertThat(restarted.pauseMs(BATCH_BYTES, 0))
                    .as("files from before a restart")
                    .isZero();

            compactions.resetMaxOutstandingTask();
            await().until(() -> throttle.pauseMs(BATCH_BYTES, 0) == 0);
        }
    }

    private static void addFilesWithoutAStall(RocksDB database, int files) throws RocksDBException {
        try (var writing = new WriteOptions();
                var flushing = new FlushOptions()) {
            for (int file = 0; file < files; file++) {
                database.put(writing.setDisableWAL(true).setNoSlowdown(true), new byte[1], new byte[1]);
                database.flush(flushing.setAllowWriteStall(true));
            }
        }
    }
}
