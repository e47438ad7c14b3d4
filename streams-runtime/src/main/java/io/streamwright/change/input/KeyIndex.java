package io.streamwright.change.input;

import com.google.common.hash.Hashing;
import io.streamwright.log.LogRecord;
import java.nio.LongBuffer;
import java.util.Arrays;
import java.util.BitSet;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/** Numbers a set of keys, in eight bytes of heap each. Keys with the same 64-bit hash count as one. Immutable. */
public final class KeyIndex {
    public static final KeyIndex EMPTY = new KeyIndex(0, _ -> {});

    /** The number of a key that may or may not be in the set. */
    static final int UNREADABLE = Integer.MIN_VALUE;

    private final long[] hashes;
    private final int size;
    private final Function<LogRecord, Optional<byte[]>> storedKey;

    /** Takes the keys of at most {@code count} records, except those of tombstones. */
    public KeyIndex(long count, Consumer<Consumer<LogRecord>> records) {
        this(hashesOf(count, records));
    }

    /** Takes the array over. */
    private KeyIndex(LongBuffer filled) {
        long[] all = filled.array();
        Arrays.sort(all, 0, filled.position());
        int distinct = 0;
        for (int index = 0; index < filled.position(); index++) {
            if (distinct == 0 || all[index] != all[distinct - 1]) {
                all[distinct++] = all[index];
            }
        }
        this.hashes = all;
        this.size = distinct;
        this.storedKey = record -> Optional.ofNullable(record.key());
    }

    /** Also finds the records whose keys have other bytes in the set. */
    KeyIndex(KeyIndex keys, StoredKey storedKey) {
        this.hashes = keys.hashes;
        this.size = keys.size;
        this.storedKey = storedKey;
    }

    private static LongBuffer hashesOf(long count, Consumer<Consumer<LogRecord>> records) {
        LongBuffer all = LongBuffer.allocate(Math.toIntExact(count));
        records.accept(record -> {
            if (record.key() != null && record.value() != null) {
                all.put(hashOf(record.key()));
            }
        });
        return all;
    }

    /** Returns the keys whose last record in a changelog is no tombstone; empty if it has too many records. */
    static Optional<KeyIndex> ofRowsIn(RetainedInput changelog, int maxRecords) {
        LongBuffer written = LongBuffer.allocate((int) Math.min(maxRecords, changelog.endOffset() + 1));
        boolean fits = changelog.scan(
                0,
                Long.MAX_VALUE,
                record -> record.key() == null
                        || written.put(hashOf(record.key())).hasRemaining());
        if (!fits) {
            return Optional.empty();
        }
        var all = new KeyIndex(written);
        var hasRow = new BitSet();
        changelog.scan(0, Long.MAX_VALUE, record -> {
            int index = all.indexOf(record);
            if (index >= 0) {
                hasRow.set(index, record.value() != null);
            }
            return true;
        });
        LongBuffer rows = LongBuffer.allocate(hasRow.cardinality());
        hasRow.stream().forEach(index -> rows.put(all.hashes[index]));
        return Optional.of(new KeyIndex(rows));
    }

    static long hashOf(byte[] key) {
        return Hashing.farmHashFingerprint64().hashBytes(key).asLong();
    }

    public int size() {
        return size;
    }

    /** Returns the number of a record's key; negative if it is not in the set. */
    public int indexOf(LogRecord record) {
        if (record.key() == null) {
            return -1;
        }
        int index = indexOf(record.key());
        return index >= 0 ? index : storedKey.apply(record).map(this::indexOf).orElse(UNREADABLE);
    }

    private int indexOf(byte[] key) {
        return Arrays.binarySearch(hashes, 0, size, hashOf(key));
    }
}
