package io.streamwright.log.embedded.storage;

import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.MutableColumnFamilyOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;

/**
 * Enables RocksDB's blob garbage collection only while there is garbage worth collecting. When enabled, every compaction
 * rewrites the oldest quarter of the blob files, garbage or not, so the cost of an append would grow with the size of the log.
 *
 * <p>Owner: the thread that writes.
 */
final class BlobCollection {
    private static final long CHECK_INTERVAL_BYTES = 16L << 20;
    private static final double MAX_GARBAGE_SHARE = 0.25;

    private final RocksDB database;
    private final ColumnFamilyHandle batches;
    private long bytesUntilCheck;
    private boolean enabled;

    BlobCollection(RocksDB database, ColumnFamilyHandle batches) {
        this.database = database;
        this.batches = batches;
    }

    void beforeWrite(long bytes) throws RocksDBException {
        bytesUntilCheck -= bytes;
        if (bytesUntilCheck > 0) {
            return;
        }
        bytesUntilCheck = CHECK_INTERVAL_BYTES;
        long garbageBytes = database.getLongProperty(batches, "rocksdb.live-blob-file-garbage-size");
        boolean wanted =
                garbageBytes > MAX_GARBAGE_SHARE * database.getLongProperty(batches, "rocksdb.live-blob-file-size");
        if (wanted != enabled) {
            database.setOptions(
                    batches,
                    MutableColumnFamilyOptions.builder()
                            .setEnableBlobGarbageCollection(wanted)
                            .build());
            enabled = wanted;
        }
    }
}
