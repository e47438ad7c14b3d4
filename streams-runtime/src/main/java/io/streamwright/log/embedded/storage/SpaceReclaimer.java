package io.streamwright.log.embedded.storage;

import com.google.common.primitives.Longs;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicLong;
import org.rocksdb.CompactRangeOptions;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * Returns the space of deleted batches to the file system.
 *
 * <p>Compacting the tables deletes the blob files that hold only garbage. Files that also hold live batches are copied,
 * oldest first, only while a third of all blob bytes are garbage. Each step waits until it frees space in proportion to
 * the bytes that it writes, so a log that only grows is never rewritten.
 *
 * <p>Thread-safe: the writing thread counts deleted bytes in an atomic, one thread reclaims, and any may cancel.
 */
final class SpaceReclaimer implements AutoCloseable {
    private static final byte[] DELETED_BYTES_KEY = "deleted-bytes".getBytes(StandardCharsets.UTF_8);
    private static final long MIN_BYTES = 16L << 10;
    /**
     * The amount of deleted data from which disk space is reclaimed without delay, even if it is a small share of the
     * log.
     */
    private static final long URGENT_BYTES = 32L << 20;

    private static final double MIN_DELETED_SHARE = 1.0 / 16;
    private static final double MAX_GARBAGE_SHARE = 1.0 / 3;
    private static final int MAX_TABLE_BYTES_PER_FREED_BYTE = 2;
    /** About how many bytes of blob files one garbage collection covers, which bounds its time and extra disk space. */
    private static final long BLOB_BYTES_PER_STEP = 256L << 20;

    private static final long MAX_TABLE_BYTES_AT_CLOSE = 64L << 20;

    private final RocksFamilies families;
    private final AtomicLong deletedBytes;
    private final CompactRangeOptions compaction;

    SpaceReclaimer(RocksFamilies families) throws RocksDBException {
        byte[] stored = families.database().get(DELETED_BYTES_KEY);
        this.families = families;
        this.deletedBytes = new AtomicLong(stored == null ? 0 : Longs.fromByteArray(stored));
        this.compaction = new CompactRangeOptions()
                .setExclusiveManualCompaction(false)
                .setCanceled(false)
                .setBottommostLevelCompaction(CompactRangeOptions.BottommostLevelCompaction.kForceOptimized);
    }

    /**
     * Adds {@code bytes} to the total of deleted data whose disk space is not reclaimed yet. The total is stored in
     * {@code batch}, so that it survives a restart.
     */
    void count(WriteBatch batch, long bytes) throws RocksDBException {
        if (bytes > 0) {
            batch.put(DELETED_BYTES_KEY, Longs.toByteArray(deletedBytes.addAndGet(bytes)));
        }
    }

    /**
     * Compacts table files and rewrites blob files where that frees enough disk space, and returns whether it did
     * either.
     *
     * @param urgentOnly whether to leave small amounts for a later call
     */
    boolean reclaim(boolean urgentOnly) throws RocksDBException {
        long minBytes = Math.max(
                urgentOnly ? URGENT_BYTES : MIN_BYTES, families.batchTableBytes() / MAX_TABLE_BYTES_PER_FREED_BYTE);
        boolean compacted = compactTables(minBytes);
        return copyLiveBlobs(minBytes) || compacted;
    }

    private boolean compactTables(long minBytes) throws RocksDBException {
        long deleted = deletedBytes.get();
        if (deleted < minBytes || (deleted < URGENT_BYTES && deleted < MIN_DELETED_SHARE * families.blobBytes())) {
            return false;
        }
        families.flush();
        families.database().compactRange(families.batches(), null, null, compaction);
        families.database().put(DELETED_BYTES_KEY, Longs.toByteArray(deletedBytes.addAndGet(-deleted)));
        return true;
    }

    private boolean copyLiveBlobs(long minBytes) throws RocksDBException {
        RocksDB database = families.database();
        long garbageBytes = database.getLongProperty(families.batches(), "rocksdb.live-blob-file-garbage-size");
        long blobBytes = families.blobBytes();
        if (garbageBytes < minBytes || garbageBytes < MAX_GARBAGE_SHARE * blobBytes) {
            return false;
        }
        double stepBytes = (double) Math.max(BLOB_BYTES_PER_STEP, families.batchTableBytes());
        database.setOptions(
                families.batches(),
                MutableColumnFamilyOptions.builder()
                        .setEnableBlobGarbageCollection(true)
                        .setBlobGarbageCollectionAgeCutoff(Math.min(1, stepBytes / blobBytes))
                        .build());
        try {
            database.compactRange(families.batches(), null, null, compaction);
        } finally {
            database.setOptions(
                    families.batches(),
                    MutableColumnFamilyOptions.builder()
                            .setEnableBlobGarbageCollection(false)
                            .build());
        }
        return true;
    }

    /** Makes this reclaimer's running RocksDB compaction, and later ones, fail at once. */
    void cancel() {
        compaction.setCanceled(true);
    }

    /** Reclaims space if that is quick, for a tool that closes the log right after a deletion. */
    void reclaimBeforeClose() throws RocksDBException {
        if (families.batchTableBytes() <= MAX_TABLE_BYTES_AT_CLOSE) {
            compaction.setCanceled(false);
            reclaim(false);
        }
    }

    @Override
    public void close() {
        compaction.close();
    }
}
