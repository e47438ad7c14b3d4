package io.streamwright.store;

import io.streamwright.kstream.Window;
import io.streamwright.kstream.Windowed;
import io.streamwright.state.ValueAndTimestamp;
import io.streamwright.store.committed.KeyBytes;
import io.streamwright.topology.StoredRow;
import org.apache.kafka.common.header.Header;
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
    public int sizeBytes() {
        return stored == null ? 0 : stored.length;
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
        return ValueAndTimestamp.make(value(), timestamp());
    }

    @Override
    public @Nullable V value() {
        return stored == null ? null : serdes.valueIn(stored);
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
        public int sizeBytes() {
            return row.sizeBytes();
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
