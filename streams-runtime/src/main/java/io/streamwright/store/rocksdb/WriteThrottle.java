package io.streamwright.store.rocksdb;

import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Slows down the writes of a store whose compaction is behind.
 *
 * <p><b>Rule: a batch waits in proportion to its size and to the excess of files in level 0, but at most {@link #MAX_PAUSE_MS}.</b>
 * RocksDB's own stalls have no limit: its rate can fall to 16 KiB a second, and a stop lasts until a compaction has got a
 * thread and has finished. They remain as the last resort, far above their default of 20 and 36 files.
 *
 * <p>Used by the thread that writes the database.
 */
final class WriteThrottle {
    static final int ROCKSDB_SLOWDOWN_FILES = 20;
    static final int SLOWDOWN_FILES = 256;
    static final int STOP_FILES = 320;

    /** A worker may wait for two batches in a row, which stays below the default transaction timeout. */
    static final long MAX_PAUSE_MS = 3_000;

    private static final Logger LOG = LoggerFactory.getLogger(WriteThrottle.class);

    /** The files that may arrive while a compaction runs. */
    private static final int SLACK_FILES = 16;

    /** The rate with one file too many. With four, it is RocksDB's initial rate of delayed writes. */
    private static final long BYTES_PER_MS = 64 << 10;

    private final RocksDB database;
    private final ColumnFamilyHandle family;
    private final int triggerFiles;

    /** False if a config setter has chosen when writes stall. */
    private final boolean isEnabled;

    /** The files that were left to pile up, possibly before a restart, and are thus no sign of overload. */
    private int toleratedFiles = DeferredCompaction.MAX_STORE_FILES;

    private boolean hasWarned;

    WriteThrottle(RocksDB database, ColumnFamilyHandle family, ColumnFamilyOptions configured) {
        this.database = database;
        this.family = family;
        this.triggerFiles = configured.level0FileNumCompactionTrigger();
        this.isEnabled = appliesTo(configured);
    }

    static boolean appliesTo(ColumnFamilyOptions configured) {
        return !configured.disableAutoCompactions() && configured.level0SlowdownWritesTrigger() == SLOWDOWN_FILES;
    }

    /**
     * Returns how long a batch must wait before it is written.
     *
     * @param deferredFiles the files that {@link DeferredCompaction} now allows to wait
     */
    long pauseMs(long batchBytes, int deferredFiles) throws RocksDBException {
        if (!isEnabled) {
            return 0;
        }
        int files = Integer.parseInt(database.getProperty(family, "rocksdb.num-files-at-level0"));
        toleratedFiles = Math.max(deferredFiles, Math.min(toleratedFiles, files));
        int excessFiles = Math.max(0, files - toleratedFiles - triggerFiles - SLACK_FILES);
        if (excessFiles > SLACK_FILES && !hasWarned) {
            hasWarned = true;
            LOG.warn(
                    "writes to {} are slowed down, because {} files wait for compaction. Check the disk's free space and speed, and the processors' load",
                    database.getName(),
                    files);
        }
        hasWarned &= excessFiles > 0;
        return Math.min(MAX_PAUSE_MS, batchBytes * excessFiles / BYTES_PER_MS);
    }
}
