package io.streamwright.testing;

import io.streamwright.kstream.Windowed;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.TimestampedWindowStore;
import io.streamwright.state.ValueAndTimestamp;
import io.streamwright.state.WindowStore;
import io.streamwright.state.WindowStoreIterator;
import io.streamwright.state.composite.MappedEntries;
import io.streamwright.state.composite.StoreAdapter;
import org.jspecify.annotations.Nullable;

/** A view of a timestamped window store with plain values. Writes get timestamp 0. */
final class ValuesOfTimestampedWindows<K, V> extends StoreAdapter<TimestampedWindowStore<K, V>>
        implements WindowStore<K, V> {
    private static final long SMALLEST_TIMESTAMP = 0;

    ValuesOfTimestampedWindows(TimestampedWindowStore<K, V> store) {
        super(store);
    }

    @Override
    public void put(K key, @Nullable V value, long windowStartTimestamp) {
        store.put(key, ValueAndTimestamp.make(value, SMALLEST_TIMESTAMP), windowStartTimestamp);
    }

    @Override
    public @Nullable V fetch(K key, long time) {
        return ValueAndTimestamp.getValueOrNull(store.fetch(key, time));
    }

    @Override
    public WindowStoreIterator<V> fetch(K key, long timeFrom, long timeTo) {
        return new MappedEntries.OfWindows<>(store.fetch(key, timeFrom, timeTo), ValueAndTimestamp::value);
    }

    @Override
    public WindowStoreIterator<V> backwardFetch(K key, long timeFrom, long timeTo) {
        return new MappedEntries.OfWindows<>(store.backwardFetch(key, timeFrom, timeTo), ValueAndTimestamp::value);
    }

    @Override
    public KeyValueIterator<Windowed<K>, V> fetch(@Nullable K keyFrom, @Nullable K keyTo, long timeFrom, long timeTo) {
        return ValuesOfTimestamped.values(store.fetch(keyFrom, keyTo, timeFrom, timeTo));
    }

    @Override
    public KeyValueIterator<Windowed<K>, V> backwardFetch(
            @Nullable K keyFrom, @Nullable K keyTo, long timeFrom, long timeTo) {
        return ValuesOfTimestamped.values(store.backwardFetch(keyFrom, keyTo, timeFrom, timeTo));
    }

    @Override
    public KeyValueIterator<Windowed<K>, V> fetchAll(long timeFrom, long timeTo) {
        return ValuesOfTimestamped.values(store.fetchAll(timeFrom, timeTo));
    }

    @Override
    public KeyValueIterator<Windowed<K>, V> backwardFetchAll(long timeFrom, long timeTo) {
        return ValuesOfTimestamped.values(store.backwardFetchAll(timeFrom, timeTo));
    }

    @Override
    public KeyValueIterator<Windowed<K>, V> all() {
        return ValuesOfTimestamped.values(store.all());
    }

    @Override
    public KeyValueIterator<Windowed<K>, V> backwardAll() {
        return ValuesOfTimestamped.values(store.backwardAll());
    }
}
