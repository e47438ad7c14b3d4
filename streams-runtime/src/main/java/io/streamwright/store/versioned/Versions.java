package io.streamwright.store.versioned;

import static io.streamwright.state.VersionedKeyValueStore.PUT_RETURN_CODE_NOT_PUT;
import static io.streamwright.state.VersionedKeyValueStore.PUT_RETURN_CODE_VALID_TO_UNDEFINED;

import com.google.common.collect.ObjectArrays;
import com.google.common.primitives.Longs;
import io.streamwright.KeyValue;
import io.streamwright.log.LogRecord;
import io.streamwright.state.spec.BuiltInVersionedStore;
import io.streamwright.store.committed.LostHistory;
import io.streamwright.store.view.StoreBytes;
import io.streamwright.store.view.StoreIterator;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Implements a versioned store on serialized entries.
 *
 * <h2>Expiry</h2>
 *
 * <p>The horizon is the store's stream time minus the history retention. Older writes are rejected, and older reads
 * return the latest version or nothing. For each key, all versions before the one valid at the horizon can therefore be
 * removed, and that one too if it is a tombstone.
 *
 * <p>Each put processes the oldest expired time index entries, more than it adds, so the work is spread evenly and is
 * part of the transaction. Since they are processed in order, a key has at most one version older than the current
 * entry. Entries of the open transaction are deferred, because a tombstone must reach the changelog before its removal.
 *
 * <h2>Out-of-order writes</h2>
 *
 * <p>After the compaction lag, the changelog keeps only the last record of each key. An out-of-order write therefore
 * rewrites the latest version, so that it survives compaction.
 *
 * <h2>Lost versions</h2>
 *
 * <p>That lag passes by the log's clock, so a pause of the input can cost versions that have not expired. Each record names its {@link
 * PreviousVersion}, and follows it in the changelog. A restore that misses one notes the {@link LostHistory}.
 *
 * <p>Confined to the task's thread.
 *
 * @param supplier provides the history retention
 */
record Versions(StoreBytes bytes, BuiltInVersionedStore supplier) {
    /**
     * The maximum number of entries in the index by timestamp that one put processes to remove expired versions. Each
     * put adds only one entry, so removal keeps up.
     */
    private static final int MOMENTS_PER_PUT = 2;

    /**
     * The name of the changelog header that holds the store's stream time, added to versions with a later timestamp. It
     * keeps a restore from expiring more history than the original writes did.
     */
    private static final String STORE_TIME = "streamwright.storeTime";

    VersionedHeader header() {
        VersionedHeader header = VersionedHeader.of(bytes.get(VersionedHeader.KEY));
        return header == null ? VersionedHeader.FRESH : header;
    }

    long horizonMs(VersionedHeader header) {
        return header.observedMs() - supplier.historyRetentionMs();
    }

    /** Returns whether a write with this timestamp is within the history retention. */
    boolean takes(long timestampMs) {
        return timestampMs >= horizonMs(header());
    }

    /**
     * Adds a version of {@code key}, which is a tombstone if {@code value} is null.
     *
     * @return the timestamp until which the version is valid; {@code PUT_RETURN_CODE_VALID_TO_UNDEFINED} for the latest
     *     version; {@code PUT_RETURN_CODE_NOT_PUT} if it is older than the history retention
     */
    long put(byte[] key, byte @Nullable [] value, long timestampMs) {
        VersionedHeader before = header();
        long limitMs = bytes.expiryLimitMs(timestampMs, before.observedMs());
        return put(key, value, timestampMs, before, Math.min(timestampMs, limitMs));
    }

    /** Restores a changelog record as a version of {@code key}, valid from the record's timestamp. */
    void restore(byte[] key, LogRecord record) {
        put(key, record.value(), record.timestamp(), header(), storeTimeOf(record));
        PreviousVersion previous = PreviousVersion.in(record.headers());
        if (previous != null && bytes.get(VersionedLayout.version(key, previous.timestampMs())) == null) {
            VersionedHeader header = header();
            long lostBeforeMs = previous.neededBeforeMs(record.timestamp());
            if (lostBeforeMs > Math.max(header.lostBeforeMs(), horizonMs(header))) {
                bytes.put(
                        VersionedHeader.KEY, header.withLostBefore(lostBeforeMs).toBytes());
            }
        }
    }

    static long storeTimeOf(LogRecord record) {
        Header time = new RecordHeaders(record.headers()).lastHeader(STORE_TIME);
        return time == null ? record.timestamp() : Longs.fromByteArray(time.value());
    }

    private long put(byte[] key, byte @Nullable [] value, long timestampMs, VersionedHeader before, long streamTimeMs) {
        if (timestampMs < horizonMs(before)) {
            return PUT_RETURN_CODE_NOT_PUT;
        }
        VersionedHeader advanced = before.observing(streamTimeMs);
        Bytes version = VersionedLayout.version(key, timestampMs);
        KeyValue<Bytes, byte[]> newest = newestChange(key);
        boolean isNext = newest == null || VersionedLayout.timestampOf(newest.key) < timestampMs;
        boolean isMoved = !isNext && bytes.isInOpenTransaction(version);
        write(version, VersionedLayout.toStored(value), isNext ? newest : changeBefore(version), advanced);
        bytes.put(VersionedLayout.moment(timestampMs, key), VersionedLayout.NOTHING);
        VersionedHeader after = expired(advanced);
        // Even an unchanged first header is written, because it marks the store as versioned.
        if (!after.equals(before) || before.equals(VersionedHeader.FRESH)) {
            bytes.put(VersionedHeader.KEY, after.toBytes());
        }
        Long validToMs = isNext ? null : nextMs(key, timestampMs);
        if (validToMs == null) {
            return PUT_RETURN_CODE_VALID_TO_UNDEFINED;
        }
        // A transaction logs a version at its last write, which must not put it behind the records that name it.
        for (Long laterMs = isMoved ? validToMs : null; laterMs != null; laterMs = nextMs(key, laterMs)) {
            Bytes later = VersionedLayout.version(key, laterMs);
            if (bytes.isInOpenTransaction(later)) {
                rewrite(later, advanced);
            }
        }
        rewrite(Objects.requireNonNull(newest).key, advanced);
        return validToMs;
    }

    private void rewrite(Bytes version, VersionedHeader header) {
        write(version, Objects.requireNonNull(bytes.get(version)), changeBefore(version), header);
    }

    private void write(
            Bytes version, byte[] stored, @Nullable KeyValue<Bytes, byte[]> previous, VersionedHeader header) {
        Header[] headers = previous == null ? LogRecord.NO_HEADERS : new Header[] {PreviousVersion.header(previous)};
        if (VersionedLayout.timestampOf(version) > header.observedMs()) {
            Header storeTime = new RecordHeader(STORE_TIME, Longs.toByteArray(header.observedMs()));
            headers = ObjectArrays.concat(headers, storeTime);
        }
        bytes.put(version, stored, headers);
    }

    private @Nullable KeyValue<Bytes, byte[]> changeBefore(Bytes version) {
        long timestampMs = VersionedLayout.timestampOf(version);
        return timestampMs == 0
                ? null
                : bytes.nearest(VersionedLayout.versions(VersionedLayout.keyOf(version), 0, timestampMs - 1), false);
    }

    private @Nullable Long nextMs(byte[] key, long timestampMs) {
        if (timestampMs == Long.MAX_VALUE) {
            return null;
        }
        KeyValue<Bytes, byte[]> next =
                bytes.nearest(VersionedLayout.versions(key, timestampMs + 1, Long.MAX_VALUE), true);
        return next == null ? null : VersionedLayout.timestampOf(next.key);
    }

    long latestFromMs(byte[] key) {
        KeyValue<Bytes, byte[]> newest = newestChange(key);
        return Math.max(horizonMs(header()), newest == null ? 0 : VersionedLayout.timestampOf(newest.key));
    }

    private @Nullable KeyValue<Bytes, byte[]> newestChange(byte[] key) {
        return bytes.nearest(VersionedLayout.versions(key, 0, Long.MAX_VALUE), false);
    }

    /**
     * Removes a few versions that are past the history retention, and returns the store's metadata, {@code header},
     * updated with how far the removal has got.
     */
    private VersionedHeader expired(VersionedHeader header) {
        long dueMs = Math.max(0, horizonMs(header)) / supplier.segmentIntervalMs() * supplier.segmentIntervalMs();
        VersionedHeader reached = header;
        for (int count = 0; count < MOMENTS_PER_PUT && reached.expiredMs() < dueMs; count++) {
            KeyValue<Bytes, byte[]> moment = bytes.nearest(VersionedLayout.moments(reached.expiredMs(), dueMs), true);
            if (moment == null) {
                return reached.expiredUpTo(dueMs);
            }
            if (bytes.isInOpenTransaction(moment.key)) {
                return reached;
            }
            takeNote(moment.key);
            reached = reached.expiredUpTo(VersionedLayout.timeOf(moment.key));
        }
        return reached;
    }

    private void takeNote(Bytes moment) {
        byte[] key = VersionedLayout.keyOfMoment(moment);
        long timeMs = VersionedLayout.timeOf(moment);
        bytes.put(moment, null);
        if (timeMs > 0) {
            KeyValue<Bytes, byte[]> older = bytes.nearest(VersionedLayout.versions(key, 0, timeMs - 1), false);
            if (older != null) {
                bytes.put(older.key, null);
            }
        }
        Bytes version = VersionedLayout.version(key, timeMs);
        byte[] stored = bytes.get(version);
        if (stored != null && VersionedLayout.isDeletion(stored)) {
            bytes.put(version, null);
        }
    }

    /** Returns the newest version; null if there is none. */
    @Nullable
    Version newest(byte[] key) {
        readsVersions(key, Long.MAX_VALUE);
        KeyValue<Bytes, byte[]> newest = newestChange(key);
        return newest == null ? null : version(newest, null);
    }

    /**
     * Returns the version of {@code key} that was valid at {@code timeMs}, with its valid-to timestamp unset; null if
     * there is none or it has expired.
     */
    @Nullable
    Version asOf(byte[] key, long timeMs) {
        readsVersions(key, Math.max(0, timeMs));
        VersionedHeader header = header();
        if (timeMs < horizonMs(header)) {
            Version newest = newest(key);
            return newest != null && newest.timestampMs() <= timeMs ? newest : null;
        }
        requireHistory(key, timeMs, header);
        KeyValue<Bytes, byte[]> found =
                timeMs < 0 ? null : bytes.nearest(VersionedLayout.versions(key, 0, timeMs), false);
        return found == null ? null : version(found, null);
    }

    /** Returns the versions valid at any time in an inclusive range, oldest first. */
    List<Version> between(byte[] key, long fromMs, long toMs) {
        readsVersions(key, Long.MAX_VALUE); // a later one ends the validity of the last
        VersionedHeader header = header();
        long horizonMs = horizonMs(header);
        if (toMs < Math.max(0, horizonMs) || toMs < fromMs) {
            Version newest = toMs < fromMs ? null : newest(key);
            return newest != null && newest.timestampMs() <= toMs ? List.of(newest) : List.of();
        }
        long firstMs = Math.max(0, Math.max(fromMs, horizonMs));
        requireHistory(key, firstMs, header);
        KeyValue<Bytes, byte[]> first = bytes.nearest(VersionedLayout.versions(key, 0, firstMs), false);
        long startMs = first == null ? firstMs : VersionedLayout.timestampOf(first.key);
        List<Version> versions = new ArrayList<>();
        try (StoreIterator entries = bytes.iterate(VersionedLayout.versions(key, startMs, Long.MAX_VALUE), true)) {
            while (entries.isValid() && VersionedLayout.timestampOf(entries.key()) <= toMs) {
                KeyValue<Bytes, byte[]> change = KeyValue.pair(entries.key(), entries.value());
                entries.advance();
                Version version =
                        version(change, entries.isValid() ? VersionedLayout.timestampOf(entries.key()) : null);
                if (version != null) {
                    versions.add(version);
                }
            }
        }
        return versions;
    }

    /** Throws if the version at a time may be lost. Compaction keeps a key's latest version, unless that is a tombstone. */
    private void requireHistory(byte[] key, long timeMs, VersionedHeader header) {
        if (timeMs < header.lostBeforeMs() && timeMs >= 0) {
            KeyValue<Bytes, byte[]> newest = newestChange(key);
            if (newest == null || VersionedLayout.timestampOf(newest.key) > timeMs) {
                throw LostHistory.ofVersions(supplier.name(), timeMs, header.lostBeforeMs());
            }
        }
    }

    /** Keeps a query from waiting for the header, which nearly every write changes. */
    private void readsVersions(byte[] key, long toMs) {
        bytes.readsRows(written -> written.first(VersionedLayout.versions(key, 0, toMs)) != null);
    }

    private static @Nullable Version version(KeyValue<Bytes, byte[]> change, @Nullable Long validToMs) {
        byte[] value = VersionedLayout.fromStored(change.value);
        return value == null ? null : new Version(value, VersionedLayout.timestampOf(change.key), validToMs);
    }
}
