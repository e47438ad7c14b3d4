package io.streamwright.store;

import io.streamwright.kstream.Window;
import io.streamwright.kstream.Windowed;
import io.streamwright.log.LogRecord;
import io.streamwright.state.ValueAndTimestamp;
import io.streamwright.store.view.StoreBytes;
import io.streamwright.topology.StoredRow;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * A serialized key with its stored value: the one form in which key-value, window and session stores read and write,
 * whatever their {@link io.streamwright.store.committed.ValueLayout} and {@link ValueShape}.
 *
 * @param serdes of the store
 * @param keyBytes the serialized key, without a window
 * @param stored the value in the store's layout; null if the key is absent or deleted
 * @param headersOfDeletion the headers that go with the key while there is no value to hold them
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
     * Serializes a row to write. Headers that the serializers add are stored with it.
     *
     * @param wrapped null, or a value that serializes to null, makes a deletion
     * @param previous an earlier row of the same key, or null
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

    /** Returns this key with the value that the store has for it. */
    Row<K, V> holding(byte @Nullable [] found) {
        return new Row<>(serdes, keyBytes, found, headersOfDeletion);
    }

    @Override
    public Object id() {
        return new RowId(keyBytes.get());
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
     * A row in a window or session. A row without a timestamp of its own has the end of the window.
     *
     * @param windowKey the key with its window, as in the changelog
     */
    record InWindow<K, V>(Row<K, V> row, Window window, byte[] windowKey) implements StoredRow<Windowed<K>, V> {
        @Override
        public Object id() {
            return new RowId(windowKey);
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
