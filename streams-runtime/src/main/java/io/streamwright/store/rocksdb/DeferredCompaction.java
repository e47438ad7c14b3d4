package io.streamwright.store.rocksdb;

import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.ColumnFamilyOptions;
import org.rocksdb.CompactionStyle;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the flushed files of a store pile up in level 0, instead of merging every few of them with all earlier rows.
 *
 * <p><b>Rule: compaction waits while it would neither free space nor speed up reads.</b> That holds for the rows of a join, which
 * are written once and read only while they are in memory. New rows earn a credit. Replaced rows, expiry and reads of the disk use it up.
 *
 * <p>Finished files need this too, since each has the window header and so overlaps all others. Without it, a backlog of a join writes
 * five times as many bytes.
 *
 * <p>RocksDB still compacts level 0 when it exceeds {@code max_bytes_for_level_base}, which bounds the extra space.
 * docs/internals/state.md explains this policy together with those of the heap.
 *
 * <p>Thread-safe: guarded by this object's monitor.
 */
final class DeferredCompaction {
    private static final Logger LOG = LoggerFactory.getLogger(DeferredCompaction.class);

    // Credits are counted in new rows.
    private static final long MIN_CREDIT = 10_000;
    private static final long MAX_CREDIT = 200_000;
    private static final long REPLACED_ROW_COST = 3;

    /** An estimate: the rows whose repeated compaction takes as long as one search of all waiting files. */
    private static final long READ_COST = 100;

    /** A segment is half of the retention period, so by then three quarters of the waiting rows have expired. */
    private static final int MAX_EXPIRIES = 8;

    private static final int DEFAULT_TRIGGER_FILES = 4;
    static final int MAX_STORE_FILES = 128;

    /** Each file stays open. */
    private static final int MAX_PROCESS_FILES = 1_024;

    private static final AtomicInteger DEFERRING_STORES = new AtomicInteger();
    private static final Semaphore FREE_FILES = new Semaphore(MAX_PROCESS_FILES);

    private final RocksDB database;
    private final ColumnFamilyHandle family;

    /** False if a config setter has chosen when to compact or to stall writes. */
    private final boolean isAllowed;

    // Volatile: a read takes no lock once the debt is at its limit.
    private volatile long credit;
    private int expiries;
    private boolean defers;

    /** The files that RocksDB accepts beyond its default trigger, before it compacts. */
    private int waitingFiles;

    DeferredCompaction(RocksDB database, ColumnFamilyHandle family, ColumnFamilyOptions configured) {
        this.database = database;
        this.family = family;
        this.isAllowed = configured.compactionStyle() == CompactionStyle.LEVEL
                && WriteThrottle.appliesTo(configured)
                && configured.level0FileNumCompactionTrigger() == DEFAULT_TRIGGER_FILES;
    }

    /** Notes a batch. Rows that may have been on disk before count as replaced. */
    synchronized void written(long newRows, long replacedRows, boolean hasExpiry) {
        if (hasExpiry && ++expiries % MAX_EXPIRIES == 0) {
            end();
        } else if (isAllowed) {
            earn(newRows - REPLACED_ROW_COST * replacedRows);
        }
    }

    /** Lets RocksDB compact the waiting files. */
    synchronized void end() {
        earn(-Math.max(0, credit));
    }

    void read(int searches) {
        if (credit > -MAX_CREDIT) {
            earn(-READ_COST * searches);
        }
    }

    private synchronized void earn(long amount) {
        long next = Math.clamp(credit + amount, -MAX_CREDIT, MAX_CREDIT);
        credit = next;
        defer(next >= (defers ? 1 : MIN_CREDIT));
        adjust();
    }

    private void defer(boolean next) {
        if (next != defers) {
            defers = next;
            DEFERRING_STORES.addAndGet(next ? 1 : -1);
        }
    }

    /** Returns the files that may wait, which are taken from those of the process. Each change makes RocksDB write a file, so shares are rounded. */
    private int reserveFiles() {
        int share = defers
                ? Math.min(MAX_STORE_FILES, Integer.highestOneBit(MAX_PROCESS_FILES / DEFERRING_STORES.get()))
                : 0;
        if (share < waitingFiles) {
            FREE_FILES.release(waitingFiles - share);
        }
        return share <= waitingFiles || FREE_FILES.tryAcquire(share - waitingFiles) ? share : waitingFiles;
    }

    private void adjust() {
        int before = waitingFiles;
        waitingFiles = reserveFiles();
        try {
            if (waitingFiles != before) {
                database.setOptions(
                        family,
                        MutableColumnFamilyOptions.builder()
                                .setLevel0FileNumCompactionTrigger(DEFAULT_TRIGGER_FILES + waitingFiles)
                                .build());
            }
        } catch (RocksDBException e) { // no row depends on it, so it must not fail a read or a finished write
            LOG.warn("the compaction options of {} cannot be changed or saved", database.getName(), e);
        }
    }

    synchronized boolean isDeferred() {
        return defers;
    }

    synchronized int waitingFiles() {
        return waitingFiles;
    }

    /** Leaves this store's share of the files to the others. */
    synchronized void close() {
        credit = -MAX_CREDIT;
        defer(false);
        waitingFiles = reserveFiles();
    }
}
