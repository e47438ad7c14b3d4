package io.streamwright.log.embedded.storage;

import com.google.common.primitives.Longs;
import java.util.Arrays;
import java.util.LongSummaryStatistics;
import org.rocksdb.ColumnFamilyHandle;
import org.rocksdb.RocksDBException;
import org.rocksdb.WriteBatch;

/**
 * Counts the writes that each column family holds.
 *
 * <p>Every write stores its own number, and adds one to a counter in each family with a merge operand. The operands are
 * stored in the same files as the data, so a write that is lost from any file, however old, leaves a counter short.
 * RocksDB's latest sequence number would show only losses at the end.
 */
final class WriteCounters {
    static final String MERGE_OPERATOR = "uint64add";
    /**
     * The key of the write counter in each column family. It is neither valid UTF-8 nor the start of a batch's key, and
     * sorts after all of those.
     */
    private static final byte[] KEY = {(byte) 0xFF};
    /**
     * The merge operand that increments a counter: 1 in little-endian order, as RocksDB's {@code uint64add} operator
     * requires.
     */
    private static final byte[] ONE = {1, 0, 0, 0, 0, 0, 0, 0};

    private WriteCounters() {}

    static boolean isCounter(byte[] key) {
        return Arrays.equals(key, KEY);
    }

    static void add(RocksFamilies families, WriteBatch batch, long writeNumber) throws RocksDBException {
        batch.put(KEY, Longs.toByteArray(writeNumber));
        for (ColumnFamilyHandle family : families.withData()) {
            batch.merge(family, KEY, ONE);
        }
    }

    /** Returns the number of the latest write; 0 if the database is new or predates write counters. */
    static long lastWrite(RocksFamilies families) throws RocksDBException {
        byte[] number = families.database().get(KEY);
        return number == null ? 0 : Longs.fromByteArray(number);
    }

    /**
     * Returns statistics over each column family's write count and the sequence number of the latest write. Minimum and
     * maximum are equal unless writes were lost.
     */
    static LongSummaryStatistics read(RocksFamilies families) throws RocksDBException {
        LongSummaryStatistics counts = new LongSummaryStatistics();
        counts.accept(lastWrite(families));
        for (ColumnFamilyHandle family : families.withData()) {
            byte[] count = families.database().get(family, KEY);
            counts.accept(count == null ? 0 : Long.reverseBytes(Longs.fromByteArray(count)));
        }
        return counts;
    }
}
