package io.streamwright.testing;

import io.streamwright.KeyValue;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.TimestampedKeyValueStore;
import io.streamwright.state.ValueAndTimestamp;
import io.streamwright.state.composite.MappedEntries;
import io.streamwright.state.composite.StoreAdapter;
import java.util.List;
import org.apache.kafka.common.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/** A view of a timestamped key-value store with plain values. Writes get timestamp 0. */
final class ValuesOfTimestamped<K, V> extends StoreAdapter<TimestampedKeyValueStore<K, V>>
        implements KeyValueStore<K, V> {
    private static final long SMALLEST_TIMESTAMP = 0;

    ValuesOfTimestamped(TimestampedKeyValueStore<K, V> store) {
        super(store);
    }

    @Override
    public void put(K key, @Nullable V value) {
        store.put(key, withTimestamp(value));
    }

    @Override
    public @Nullable V putIfAbsent(K key, @Nullable V value) {
        return ValueAndTimestamp.getValueOrNull(store.putIfAbsent(key, withTimestamp(value)));
    }

    @Override
    public void putAll(List<KeyValue<K, V>> entries) {
        entries.forEach(entry -> put(entry.key, entry.value));
    }

    private static <V> @Nullable ValueAndTimestamp<V> withTimestamp(@Nullable V value) {
        return ValueAndTimestamp.make(value, SMALLEST_TIMESTAMP);
    }

    @Override
    public @Nullable V delete(K key) {
        return ValueAndTimestamp.getValueOrNull(store.delete(key));
    }

    @Override
    public @Nullable V get(K key) {
        return ValueAndTimestamp.getValueOrNull(store.get(key));
    }

    @Override
    public KeyValueIterator<K, V> range(@Nullable K from, @Nullable K to) {
        return values(store.range(from, to));
    }

    @Override
    public KeyValueIterator<K, V> reverseRange(@Nullable K from, @Nullable K to) {
        return values(store.reverseRange(from, to));
    }

    @Override
    public KeyValueIterator<K, V> all() {
        return values(store.all());
    }

    @Override
    public KeyValueIterator<K, V> reverseAll() {
        return values(store.reverseAll());
    }

    @Override
    public <PS extends Serializer<P>, P> KeyValueIterator<K, V> prefixScan(P prefix, PS prefixKeySerializer) {
        return values(store.prefixScan(prefix, prefixKeySerializer));
    }

    @Override
    public long approximateNumEntries() {
        return store.approximateNumEntries();
    }

    /** Strips the timestamps from an iterator's values. */
    static <K, V> KeyValueIterator<K, V> values(KeyValueIterator<K, ValueAndTimestamp<V>> entries) {
        return new MappedEntries<>(entries, ValueAndTimestamp::value);
    }
}
