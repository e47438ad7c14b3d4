package io.streamwright.change.input;

import com.google.common.hash.Hashing;
import io.streamwright.log.LogRecord;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Numbers a set of keys, in eight bytes of heap each. Keys with the same 64-bit hash count as one. Immutable. */
public final class KeyIndex {
    public static final KeyIndex EMPTY = new KeyIndex(0, visitor -> {});

    private final long[] hashes;
    private final int size;

    /** Takes the keys of at most {@code count} records, except those of tombstones. */
    public KeyIndex(long count, Consumer<Consumer<LogRecord>> records) {
        long[] all = new long[Math.toIntExact(count)];
        var filled = new AtomicInteger();
        records.accept(record -> {
            if (record.key() != null && record.value() != null) {
                all[filled.getAndIncrement()] = hashOf(record.key());
            }
        });
        Arrays.sort(all, 0, filled.get());
        int distinct = 0;
        for (int index = 0; index < filled.get(); index++) {
            if (distinct == 0 || all[index] != all[distinct - 1]) {
                all[distinct++] = all[index];
            }
        }
        this.hashes = all;
        this.size = distinct;
    }

    static long hashOf(byte[] key) {
        return Hashing.farmHashFingerprint64().hashBytes(key).asLong();
    }

    public int size() {
        return size;
    }

    /** Returns the number of a record's key; negative if it is not in the set. */
    public int indexOf(LogRecord record) {
        return record.key() == null ? -1 : Arrays.binarySearch(hashes, 0, size, hashOf(record.key()));
    }
}
