package io.streamwright.runtime.query;

import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.ReadOnlyKeyValueStore;
import io.streamwright.store.query.MappedEntries;
import java.util.Objects;
import java.util.function.Function;
import org.apache.kafka.common.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/**
 * A view of one task's key-value store, in which each read sees the latest commit.
 *
 * @param <S> the stored value type
 * @param <V> the returned value type
 */
final class LiveKeyValueStore<K, S, V> implements ReadOnlyKeyValueStore<K, V> {
    private final StoreHandle handle;
    private final MappedEntries.Showing<S, V> mapper;

    LiveKeyValueStore(StoreHandle handle, MappedEntries.Showing<S, V> mapper) {
        this.handle = handle;
        this.mapper = mapper;
    }

    @Override
    public @Nullable V get(K key) {
        Objects.requireNonNull(key, "key cannot be null");
        S stored = this.<@Nullable S>ask(store -> store.get(key));
        return stored == null ? null : mapper.show(stored);
    }

    @Override
    public KeyValueIterator<K, V> range(@Nullable K from, @Nullable K to) {
        return show(store -> store.range(from, to));
    }

    @Override
    public KeyValueIterator<K, V> reverseRange(@Nullable K from, @Nullable K to) {
        return show(store -> store.reverseRange(from, to));
    }

    @Override
    public KeyValueIterator<K, V> all() {
        return show(ReadOnlyKeyValueStore::all);
    }

    @Override
    public KeyValueIterator<K, V> reverseAll() {
        return show(ReadOnlyKeyValueStore::reverseAll);
    }

    @Override
    public <PS extends Serializer<P>, P> KeyValueIterator<K, V> prefixScan(P prefix, PS prefixKeySerializer) {
        return show(store -> store.prefixScan(prefix, prefixKeySerializer));
    }

    @Override
    public long approximateNumEntries() {
        return this.<Long>ask(ReadOnlyKeyValueStore::approximateNumEntries);
    }

    private KeyValueIterator<K, V> show(Function<ReadOnlyKeyValueStore<K, S>, KeyValueIterator<K, S>> query) {
        return new MappedEntries<>(this.<KeyValueIterator<K, S>>ask(query), mapper);
    }

    private <R extends @Nullable Object> R ask(Function<ReadOnlyKeyValueStore<K, S>, R> query) {
        return handle.ask(query);
    }
}
