package io.streamwright.change.deploy;

import static java.util.Objects.requireNonNull;

import com.google.common.hash.Hashing;
import io.streamwright.log.LogRecord;
import io.streamwright.rows.RowFormat;
import io.streamwright.topology.RowKind;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Finds out whether a changelog partition has pending work that no tombstone has deleted.
 *
 * <p>One such row is enough, so it follows only the keys with the lowest hashes. If all of those are deleted, it reads the
 * partition again for the next range of hashes.
 */
final class LiveRows {
    private final RowKind kind;
    private final int maxKeys;
    private final NavigableSet<Long> hashes = new TreeSet<>();

    private long firstHash = Long.MIN_VALUE;
    private long lastHash = Long.MAX_VALUE;

    private LiveRows(RowKind kind, int maxKeys) {
        this.kind = kind;
        this.maxKeys = maxKeys;
    }

    /** Returns whether the changelog has pending work. One whose scan ends early has none. */
    static boolean existIn(Changelog changelog, RowKind kind, int maxKeys) {
        var rows = new LiveRows(kind, maxKeys);
        while (changelog.scan(rows::apply)) {
            if (!rows.hashes.isEmpty() || rows.lastHash == Long.MAX_VALUE) {
                return !rows.hashes.isEmpty();
            }
            rows.firstHash = rows.lastHash + 1;
            rows.lastHash = Long.MAX_VALUE;
        }
        return false;
    }

    private boolean apply(LogRecord record) {
        byte[] key = record.key();
        byte[] value = record.value();
        if (key == null) {
            return false;
        }
        long hash = Hashing.murmur3_128().hashBytes(key).asLong();
        if (value == null) {
            hashes.remove(hash);
        } else if ((!kind.hasTimers() || RowFormat.hasPayload(record)) && hash >= firstHash && hash <= lastHash) {
            hashes.add(hash);
            if (hashes.size() > maxKeys) {
                lastHash = requireNonNull(hashes.pollLast()) - 1;
            }
        }
        return true;
    }

    interface Changelog {
        /** Passes the records to a visitor for as long as it returns true, and returns whether it always did. */
        boolean scan(Predicate<LogRecord> visitor);
    }
}
