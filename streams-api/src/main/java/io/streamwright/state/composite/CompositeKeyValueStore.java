package io.streamwright.state.composite;

import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.ReadOnlyKeyValueStore;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.kafka.common.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/**
 * A combined view of a key-value store's partitions. Iterators return one partition after another, each in key order.
 */
public final class CompositeKeyValueStore<K, V> implements ReadOnlyKeyValueStore<K, V> {
    private final Supplier<List<StorePart<ReadOnlyKeyValueStore<K, V>>>> parts;

    public CompositeKeyValueStore(Supplier<List<StorePart<ReadOnlyKeyValueStore<K, V>>>> parts) {
        this.parts = parts;
    }

    @Override
    public @Nullable V get(K key) {
        return StorePart.first(parts, key, part -> part.get(key));
    }

    @Override
    public KeyValueIterator<K, V> range(@Nullable K from, @Nullable K to) {
        return each(part -> part.range(from, to));
    }

    @Override
    public KeyValueIterator<K, V> reverseRange(@Nullable K from, @Nullable K to) {
        return each(part -> part.reverseRange(from, to));
    }

    @Override
    public KeyValueIterator<K, V> all() {
        return each(ReadOnlyKeyValueStore::all);
    }

    @Override
    public KeyValueIterator<K, V> reverseAll() {
        return each(ReadOnlyKeyValueStore::reverseAll);
    }

    @Override
    public <PS extends Serializer<P>, P> KeyValueIterator<K, V> prefixScan(P prefix, PS prefixKeySerializer) {
        Objects.requireNonNull(prefix, "prefix cannot be null");
        Objects.requireNonNull(prefixKeySerializer, "prefixKeySerializer cannot be null");
        return each(part -> part.prefixScan(prefix, prefixKeySerializer));
    }

    private KeyValueIterator<K, V> each(Function<ReadOnlyKeyValueStore<K, V>, KeyValueIterator<K, V>> query) {
        return CompositeIterator.open(parts.get(), query);
    }

    @Override
    public long approximateNumEntries() {
        long sum = 0;
        for (StorePart<ReadOnlyKeyValueStore<K, V>> part : parts.get()) {
            sum += Objects.requireNonNull(part.<Long>lookUp(store -> store.approximateNumEntries()));
            if (sum < 0) {
                return Long.MAX_VALUE;
            }
        }
        return sum;
    }
}
