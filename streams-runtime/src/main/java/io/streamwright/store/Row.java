package io.streamwright.store;

import io.streamwright.kstream.Window;
import io.streamwright.kstream.Windowed;
import io.streamwright.log.LogRecord;
import io.streamwright.state.ValueAndTimestamp;
import io.streamwright.store.committed.KeyBytes;
import io.streamwright.store.view.StoreBytes;
import io.streamwright.topology.Prefetch;
import io.streamwright.topology.StoredRow;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * A serialized store entry. Key-value, window and session stores all read and write entries in this form, whether or
 * not they keep timestamps and headers.
 *
 * @param serdes the store's serdes, which deserialize the entry
 * @param keyBytes the serialized key, without a window
 * @param stored the serialized value with any timestamp and headers, encoded by the store's {@link
 *     io.streamwright.store.committed.ValueLayout}; null if the key is absent or deleted
 * @param headersOfDeletion the headers for the changelog tombstone and the key deserializer, used when {@code stored}
 *     is null
 */
record Row<K, V>(StoreSerdes<K, V> serdes, Bytes keyBytes, byte @Nullable [] stored, Header[] headersOfDeletion)
        implements StoredRow<K, V> {

    /** Serializes a key to look up or delete. In a store with headers, its serializer gets those of the current record. */
    static <K, V> Row<K, V> ofKey(StoreSerdes<K, V> serdes, StoreBytes store, K key) {
        Headers headers = serdes.layout().hasHeaders() ? store.currentHeaders() : null;
        Bytes keyBytes = serdes.key(key, headers);
        return new Row<>(serdes, keyBytes, null, toArray(headers));
    }

    /**
     * Serializes a key and value to write to a store. Headers that the serializers add are stored with them.
     *
     * @param wrapped the value as the caller put it, such as a {@code ValueAndTimestamp}; null, or a value that
     *     serializes to null, makes a deletion
     * @param shape extracts the value, timestamp and headers from {@code wrapped}
     * @param previous an earlier entry of the same key, whose serialized key may be reused; may be null
     */
    static <K, V, S> Row<K, V> of(
            StoreSerdes<K, V> serdes,
            StoreBytes store,
            K key,
            @Nullable S wrapped,
            ValueShape<V, S> shape,
            @Nullable StoredRow<K, V> previous) {
        if (wrapped == null) {
            return ofKey(serdes, store, key);
        }
        Headers headers = serdes.layout().hasHeaders() ? shape.headers(wrapped) : null;
        Bytes keyBytes =
                headers == null && previous instanceof Row<K, V> known ? known.keyBytes : serdes.key(key, headers);
        V value = shape.value(wrapped);
        byte[] stored = value == null ? null : serdes.stored(value, shape.timestamp(wrapped), headers);
        return new Row<>(
                serdes, keyBytes, stored, toArray(stored == null && headers != null ? store.currentHeaders() : null));
    }

    private static Header[] toArray(@Nullable Headers headers) {
        return headers == null ? LogRecord.NO_HEADERS : headers.toArray();
    }

    /**
     * Returns a copy of this entry with {@code found}, the bytes read from the store, as its value; null means that the
     * key is absent.
     */
    Row<K, V> holding(byte @Nullable [] found) {
        return new Row<>(serdes, keyBytes, found, headersOfDeletion);
    }

    @Override
    public byte[] id() {
        return keyBytes.get();
    }

    @Override
    public int idHash() {
        return KeyBytes.hash(id());
    }

    @Override
    public int prefetchValue() {
        return Prefetch.array(stored);
    }

    @Override
    public boolean hasTimestamp() {
        return serdes.layout().hasTimestamp();
    }

    @Override
    public boolean hasValueOf(StoredRow<K, V> other) {
        return other instanceof Row<K, V> that
                && stored != null
                && that.stored != null
                && serdes.layout().haveSameValue(stored, that.stored);
    }

    @Override
    public byte[] serializedKey() {
        return id();
    }

    @Override
    public byte @Nullable [] serializedValue() {
        return stored == null ? null : serdes.layout().value(stored);
    }

    @Override
    public long timestamp() {
        return serdes.layout().timestamp(stored, -1);
    }

    @Override
    public K key() {
        return serdes.readKey(keyBytes, stored, headersOfDeletion);
    }

    @Override
    public boolean exists() {
        return stored != null;
    }

    @Override
    public @Nullable ValueAndTimestamp<V> read() {
        return serdes.read(stored, new ValueShape.Timestamped<V>());
    }

    /**
     * An entry of a window or session store. If the store keeps no timestamps, the end of the window is reported as the
     * entry's timestamp.
     *
     * @param windowKey the serialized key with its window, as in the changelog
     */
    record InWindow<K, V>(Row<K, V> row, Window window, byte[] windowKey) implements StoredRow<Windowed<K>, V> {
        @Override
        public byte[] id() {
            return windowKey;
        }

        @Override
        public int idHash() {
            return KeyBytes.hash(windowKey);
        }

        @Override
        public int prefetchValue() {
            return row.prefetchValue();
        }

        @Override
        public boolean hasTimestamp() {
            return row.hasTimestamp();
        }

        @Override
        public boolean hasValueOf(StoredRow<Windowed<K>, V> other) {
            return other instanceof InWindow<K, V> that && row.hasValueOf(that.row);
        }

        @Override
        public byte[] serializedKey() {
            return row.serializedKey();
        }

        @Override
        public byte @Nullable [] serializedValue() {
            return row.serializedValue();
        }

        @Override
        public Windowed<K> key() {
            return new Windowed<>(row.key(), window);
        }

        @Override
        public boolean exists() {
            return row.exists();
        }

        @Override
        public @Nullable ValueAndTimestamp<V> read() {
            return ValueAndTimestamp.make(row.value(), row.serdes.layout().timestamp(row.stored, window.end()));
        }
    }
}
