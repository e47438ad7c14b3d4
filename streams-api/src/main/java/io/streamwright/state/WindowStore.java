package io.streamwright.state;

import io.streamwright.kstream.Windowed;
import io.streamwright.processor.StateStore;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A store with one value for each key and window start time.
 *
 * <p>A window expires when its start is at least the retention period before the latest window start written. Reads and
 * writes ignore expired windows. Expiry is transactional: an abort brings back the windows that expired during the
 * transaction.
 *
 * <p>Use it only on the task's worker thread.
 */
public interface WindowStore<K, V> extends StateStore, ReadOnlyWindowStore<K, V> {

    /**
     * Sets the value of a key in one window, or adds a value if the store retains duplicates.
     *
     * @param value null deletes the entry, but is ignored if the store retains duplicates
     * @param windowStartTimestamp in ms since the epoch
     * @throws NullPointerException if the key is null
     */
    void put(K key, @Nullable V value, long windowStartTimestamp);

    /**
     * Returns the windows of a key that start in an inclusive time range, earliest first. Times are in ms since the
     * epoch.
     */
    WindowStoreIterator<V> fetch(K key, long timeFrom, long timeTo);

    @Override
    default WindowStoreIterator<V> fetch(K key, Instant timeFrom, Instant timeTo) throws IllegalArgumentException {
        return fetch(key, StoreTimes.ms(timeFrom, "timeFrom"), StoreTimes.ms(timeTo, "timeTo"));
    }

    /**
     * Returns the windows of a key that start in an inclusive time range, latest first. Times are in ms since the
     * epoch.
     */
    default WindowStoreIterator<V> backwardFetch(K key, long timeFrom, long timeTo) {
        throw new UnsupportedOperationException(getClass().getName() + " cannot walk backwards");
    }

    @Override
    default WindowStoreIterator<V> backwardFetch(K key, Instant timeFrom, Instant timeTo)
            throws IllegalArgumentException {
        return backwardFetch(key, StoreTimes.ms(timeFrom, "timeFrom"), StoreTimes.ms(timeTo, "timeTo"));
    }

    /**
     * Returns the windows in a key range that start in an inclusive time range, given in ms since the epoch. A null key
     * leaves that end of the key range open.
     */
    KeyValueIterator<Windowed<K>, V> fetch(@Nullable K keyFrom, @Nullable K keyTo, long timeFrom, long timeTo);

    @Override
    default KeyValueIterator<Windowed<K>, V> fetch(
            @Nullable K keyFrom, @Nullable K keyTo, Instant timeFrom, Instant timeTo) throws IllegalArgumentException {
        return fetch(keyFrom, keyTo, StoreTimes.ms(timeFrom, "timeFrom"), StoreTimes.ms(timeTo, "timeTo"));
    }

    /**
     * Returns the windows in a key range that start in an inclusive time range, in reverse order. Times are in ms since
     * the epoch. A null key leaves that end of the key range open.
     */
    default KeyValueIterator<Windowed<K>, V> backwardFetch(
            @Nullable K keyFrom, @Nullable K keyTo, long timeFrom, long timeTo) {
        throw new UnsupportedOperationException(getClass().getName() + " cannot walk backwards");
    }

    @Override
    default KeyValueIterator<Windowed<K>, V> backwardFetch(
            @Nullable K keyFrom, @Nullable K keyTo, Instant timeFrom, Instant timeTo) throws IllegalArgumentException {
        return backwardFetch(keyFrom, keyTo, StoreTimes.ms(timeFrom, "timeFrom"), StoreTimes.ms(timeTo, "timeTo"));
    }

    /** Returns the windows of all keys that start in an inclusive time range, given in ms since the epoch. */
    KeyValueIterator<Windowed<K>, V> fetchAll(long timeFrom, long timeTo);

    @Override
    default KeyValueIterator<Windowed<K>, V> fetchAll(Instant timeFrom, Instant timeTo)
            throws IllegalArgumentException {
        return fetchAll(StoreTimes.ms(timeFrom, "timeFrom"), StoreTimes.ms(timeTo, "timeTo"));
    }

    /**
     * Returns the windows of all keys that start in an inclusive time range, in reverse order. Times are in ms since
     * the epoch.
     */
    default KeyValueIterator<Windowed<K>, V> backwardFetchAll(long timeFrom, long timeTo) {
        throw new UnsupportedOperationException(getClass().getName() + " cannot walk backwards");
    }

    @Override
    default KeyValueIterator<Windowed<K>, V> backwardFetchAll(Instant timeFrom, Instant timeTo)
            throws IllegalArgumentException {
        return backwardFetchAll(StoreTimes.ms(timeFrom, "timeFrom"), StoreTimes.ms(timeTo, "timeTo"));
    }
}
