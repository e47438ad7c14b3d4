package io.streamwright.store.versioned;

import io.streamwright.processor.StateStore;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.VersionedBytesStore;
import io.streamwright.state.VersionedKeyValueStore;
import io.streamwright.store.committed.BytesIterator;
import io.streamwright.store.committed.KeyRange;
import io.streamwright.store.committed.StoreUpdate;
import io.streamwright.store.committed.SuppliedEntries;
import io.streamwright.store.committed.ValueLayout;
import java.util.Comparator;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Presents a user-supplied versioned store as sorted entries in the format of the built-in versioned store, {@link
 * VersionedLayout}.
 *
 * <p>Such a store cannot list keys or versions, so their index is on the heap and only values are in the store. A
 * version that is ahead of stream time stays on the heap, because writing it would make the store expire history that
 * lagging inputs need.
 */
public final class SuppliedVersions implements SuppliedEntries {

    /**
     * The placeholder in the heap index for a value that is kept in the user-supplied store. It is unambiguous, since
     * no encoded value is empty.
     */
    private static final byte[] IN_STORE = {};

    private final VersionedBytesStore store;
    private final long historyRetentionMs;
    private final NavigableMap<Bytes, byte[]> index = new TreeMap<>();
    private final NavigableSet<Bytes> unwritten = new TreeSet<>(
            Comparator.comparingLong(VersionedLayout::timestampOf).thenComparing(Comparator.naturalOrder()));
    private long newestMs;

    /** Adapts an initialized, empty store. */
    public SuppliedVersions(KeyValueStore<Bytes, byte[]> store, long historyRetentionMs) {
        if (!(store instanceof VersionedBytesStore versioned)) {
            store.close();
            throw new IllegalStateException(
                    "the supplier of versioned store " + store.name() + " must return a VersionedBytesStore");
        }
        this.store = versioned;
        this.historyRetentionMs = historyRetentionMs;
    }

    @Override
    public StateStore store() {
        return store;
    }

    @Override
    public byte @Nullable [] get(Bytes key) {
        byte[] indexed = index.get(key);
        return indexed == null ? null : resolve(key, indexed);
    }

    private byte[] resolve(Bytes key, byte[] indexed) {
        if (!VersionedLayout.isVersion(key) || indexed.length > 0) {
            return indexed;
        }
        // A version older than the history is used only if it is still valid at the start of the history.
        long asOfMs = Math.max(VersionedLayout.timestampOf(key), newestMs - historyRetentionMs);
        byte[] found = store.get(Bytes.wrap(VersionedLayout.keyOf(key)), asOfMs);
        return VersionedLayout.toStored(found == null ? null : ValueLayout.TIMESTAMPED.value(found));
    }

    @Override
    public BytesIterator iterate(KeyRange range, boolean forward) {
        NavigableMap<Bytes, byte[]> inRange =
                forward ? range.of(index) : range.of(index).descendingMap();
        return new BytesIterator() {
            private Map.@Nullable Entry<Bytes, byte[]> entry = inRange.firstEntry();

            @Override
            public boolean isValid() {
                return entry != null;
            }

            @Override
            public Bytes key() {
                return Objects.requireNonNull(entry).getKey();
            }

            @Override
            public byte[] value() {
                return resolve(key(), Objects.requireNonNull(entry).getValue());
            }

            @Override
            public void advance() {
                entry = inRange.higherEntry(key());
            }

            @Override
            public void close() {
                entry = null;
            }
        };
    }

    @Override
    public void write(StoreUpdate update) {
        update.changes().forEach((key, value) -> {
            if (value == null) {
                index.remove(key);
            } else {
                index.put(key, value);
                if (VersionedLayout.isVersion(key)) {
                    unwritten.add(key);
                }
            }
        });
        VersionedHeader header = VersionedHeader.of(index.get(VersionedHeader.KEY));
        while (header != null
                && !unwritten.isEmpty()
                && VersionedLayout.timestampOf(unwritten.first()) <= header.observedMs()) {
            index.computeIfPresent(unwritten.pollFirst(), this::moveToStore);
        }
    }

    /**
     * Writes one version of a key to the user-supplied store.
     *
     * @param version the encoded record key and timestamp
     * @param stored the encoded value or tombstone
     * @return the value to keep in the heap index: {@code stored} for a tombstone or a rejected write, otherwise the
     *     placeholder {@code IN_STORE}
     */
    private byte[] moveToStore(Bytes version, byte[] stored) {
        long timestampMs = VersionedLayout.timestampOf(version);
        long validTo =
                store.put(Bytes.wrap(VersionedLayout.keyOf(version)), VersionedLayout.fromStored(stored), timestampMs);
        newestMs = Math.max(newestMs, timestampMs);
        return validTo == VersionedKeyValueStore.PUT_RETURN_CODE_NOT_PUT || VersionedLayout.isDeletion(stored)
                ? stored
                : IN_STORE;
    }
}
