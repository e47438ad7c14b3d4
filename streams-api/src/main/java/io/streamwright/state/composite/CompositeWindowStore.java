package io.streamwright.state.composite;

import io.streamwright.kstream.Windowed;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.ReadOnlyWindowStore;
import io.streamwright.state.WindowStoreIterator;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A combined view of a window store's partitions. Iterators return one partition after another. */
public final class CompositeWindowStore<K, V> implements ReadOnlyWindowStore<K, V> {
    private final Supplier<List<StorePart<ReadOnlyWindowStore<K, V>>>> parts;

    public CompositeWindowStore(Supplier<List<StorePart<ReadOnlyWindowStore<K, V>>>> parts) {
        this.parts = parts;
    }

    @Override
    public @Nullable V fetch(K key, long time) {
        return StorePart.first(parts, key, part -> part.fetch(key, time));
    }

    @Override
    public WindowStoreIterator<V> fetch(K key, Instant timeFrom, Instant timeTo) {
        return ofKey(key, part -> part.fetch(key, timeFrom, timeTo));
    }

    @Override
    public WindowStoreIterator<V> backwardFetch(K key, Instant timeFrom, Instant timeTo) {
        return ofKey(key, part -> part.backwardFetch(key, timeFrom, timeTo));
    }

    private WindowStoreIterator<V> ofKey(K key, Function<ReadOnlyWindowStore<K, V>, KeyValueIterator<Long, V>> query) {
        Objects.requireNonNull(key, "key cannot be null");
        return CompositeIterator.openWindows(parts.get(), query);
    }

    @Override
    public KeyValueIterator<Windowed<K>, V> fetch(
            @Nullable K keyFrom, @Nullable K keyTo, Instant timeFrom, Instant timeTo) {
        return each(part -> part.fetch(keyFrom, keyTo, timeFrom, timeTo));
    }

    @Override
    public KeyValueIterator<Windowed<K>, V> backwardFetch(
            @Nullable K keyFrom, @Nullable K keyTo, Instant timeFrom, Instant timeTo) {
        return each(part -> part.backwardFetch(keyFrom, keyTo, timeFrom, timeTo));
    }

    @Override
    public KeyValueIterator<Windowed<K>, V> all() {
        return each(ReadOnlyWindowStore::all);
    }

    @Override
    public KeyValueIterator<Windowed<K>, V> backwardAll() {
        return each(ReadOnlyWindowStore::backwardAll);
    }

    @Override
    public KeyValueIterator<Windowed<K>, V> fetchAll(Instant timeFrom, Instant timeTo) {
        return each(part -> part.fetchAll(timeFrom, timeTo));
    }

    @Override
    public KeyValueIterator<Windowed<K>, V> backwardFetchAll(Instant timeFrom, Instant timeTo) {
        return each(part -> part.backwardFetchAll(timeFrom, timeTo));
    }

    private KeyValueIterator<Windowed<K>, V> each(
            Function<ReadOnlyWindowStore<K, V>, KeyValueIterator<Windowed<K>, V>> query) {
        return CompositeIterator.open(parts.get(), query);
    }
}
