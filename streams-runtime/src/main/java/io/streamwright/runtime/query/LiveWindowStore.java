package io.streamwright.runtime.query;

import io.streamwright.kstream.Windowed;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.ReadOnlyWindowStore;
import io.streamwright.state.WindowStoreIterator;
import io.streamwright.store.query.MappedEntries;
import java.time.Instant;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A view of one task's window store, in which each read sees the latest commit.
 *
 * @param <S> the stored value type
 * @param <V> the returned value type
 */
final class LiveWindowStore<K, S, V> implements ReadOnlyWindowStore<K, V> {
    private final StoreHandle handle;
    private final MappedEntries.Showing<S, V> mapper;

    LiveWindowStore(StoreHandle handle, MappedEntries.Showing<S, V> mapper) {
        this.handle = handle;
        this.mapper = mapper;
    }

    @Override
    public @Nullable V fetch(K key, long time) {
        Objects.requireNonNull(key, "key cannot be null");
        S stored = this.<@Nullable S>ask(store -> store.fetch(key, time));
        return stored == null ? null : mapper.show(stored);
    }

    @Override
    public WindowStoreIterator<V> fetch(K key, Instant timeFrom, Instant timeTo) {
        return ofKey(store -> store.fetch(key, timeFrom, timeTo));
    }

    @Override
    public WindowStoreIterator<V> backwardFetch(K key, Instant timeFrom, Instant timeTo) {
        return ofKey(store -> store.backwardFetch(key, timeFrom, timeTo));
    }

    private WindowStoreIterator<V> ofKey(Function<ReadOnlyWindowStore<K, S>, WindowStoreIterator<S>> query) {
        return new MappedEntries.OfWindows<>(this.<WindowStoreIterator<S>>ask(query), mapper);
    }

    @Override
    public KeyValueIterator<Windowed<K>, V> fetch(
            @Nullable K keyFrom, @Nullable K keyTo, Instant timeFrom, Instant timeTo) {
        return show(store -> store.fetch(keyFrom, keyTo, timeFrom, timeTo));
    }

    @Override
    public KeyValueIterator<Windowed<K>, V> backwardFetch(
            @Nullable K keyFrom, @Nullable K keyTo, Instant timeFrom, Instant timeTo) {
        return show(store -> store.backwardFetch(keyFrom, keyTo, timeFrom, timeTo));
    }

    @Override
    public KeyValueIterator<Windowed<K>, V> all() {
        return show(ReadOnlyWindowStore::all);
    }

    @Override
    public KeyValueIterator<Windowed<K>, V> backwardAll() {
        return show(ReadOnlyWindowStore::backwardAll);
    }

    @Override
    public KeyValueIterator<Windowed<K>, V> fetchAll(Instant timeFrom, Instant timeTo) {
        return show(store -> store.fetchAll(timeFrom, timeTo));
    }

    @Override
    public KeyValueIterator<Windowed<K>, V> backwardFetchAll(Instant timeFrom, Instant timeTo) {
        return show(store -> store.backwardFetchAll(timeFrom, timeTo));
    }

    private KeyValueIterator<Windowed<K>, V> show(
            Function<ReadOnlyWindowStore<K, S>, KeyValueIterator<Windowed<K>, S>> query) {
        return new MappedEntries<>(this.<KeyValueIterator<Windowed<K>, S>>ask(query), mapper);
    }

    private <R extends @Nullable Object> R ask(Function<ReadOnlyWindowStore<K, S>, R> query) {
        return handle.ask(query);
    }
}
