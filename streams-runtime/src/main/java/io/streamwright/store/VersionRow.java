package io.streamwright.store;

import io.streamwright.state.ValueAndTimestamp;
import io.streamwright.store.committed.KeyBytes;
import io.streamwright.topology.StoredRow;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/** A serialized version of a row of a versioned store. */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record VersionRow<K, V>(
        StoreSerdes<K, V> serdes, byte[] id, byte @Nullable [] serializedValue, long timestamp, long validToMs)
        implements StoredRow<K, V> {
    @Override
    public int idHash() {
        return KeyBytes.hash(id);
    }

    @Override
    public byte[] serializedKey() {
        return id;
    }

    @Override
    public K key() {
        return serdes.readKey(Bytes.wrap(id));
    }

    @Override
    public boolean exists() {
        return serializedValue != null;
    }

    @Override
    public @Nullable ValueAndTimestamp<V> read() {
        return serializedValue == null ? null : ValueAndTimestamp.make(serdes.readValue(serializedValue), timestamp);
    }
}
