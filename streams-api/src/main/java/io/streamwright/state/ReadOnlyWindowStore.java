package io.streamwright.state;

import io.streamwright.kstream.Windowed;
import java.time.Instant;
import java.util.Objects;
import org.apache.kafka.common.IsolationLevel;
import org.jspecify.annotations.Nullable;

/**
 * A read-only view of a window store.
 *
 * <p>Time arguments refer to window start times, and ranges are inclusive. Expired windows are not returned. The
 * windows of one key are ordered by time. Results for multiple keys are ordered by time segment, then by serialized
 * key.
 */
public interface ReadOnlyWindowStore<K, V> {

    /**
     * Returns the value of a key in one window.
     *
     * @param time start of the window, in ms since the epoch
     * @return null if there is none
     * @throws io.streamwright.errors.InvalidStateStoreException if the store is not open
     */
    @Nullable
    V fetch(K key, long time);

    /**
     * Returns the windows of a key that start in the time range, earliest first.
     *
     * @throws io.streamwright.errors.InvalidStateStoreException if the store is not open
     * @throws IllegalArgumentException if a time in milliseconds overflows a {@code long}
     */
    WindowStoreIterator<V> fetch(K key, Instant timeFrom, Instant timeTo) throws IllegalArgumentException;

    /**
     * Returns the windows of a key that start in the time range, latest first.
     *
     * @throws UnsupportedOperationException if the store does not support reverse iteration
     */
    default WindowStoreIterator<V> backwardFetch(K key, Instant timeFrom, Instant timeTo)
            throws IllegalArgumentException {
        throw new UnsupportedOperationException(getClass().getName() + " cannot walk backwards");
    }

    /** Returns the windows in a key range that start in the time range. A null key leaves that end open. */
    KeyValueIterator<Windowed<K>, V> fetch(@Nullable K keyFrom, @Nullable K keyTo, Instant timeFrom, Instant timeTo)
            throws IllegalArgumentException;

    /**
     * Returns the windows in a key range that start in the time range, in reverse order.
     *
     * @param keyFrom the lower bound, or null for none
     * @param keyTo the upper bound, or null for none
     * @throws UnsupportedOperationException if the store does not support reverse iteration
     */
    default KeyValueIterator<Windowed<K>, V> backwardFetch(
            @Nullable K keyFrom, @Nullable K keyTo, Instant timeFrom, Instant timeTo) throws IllegalArgumentException {
        throw new UnsupportedOperationException(getClass().getName() + " cannot walk backwards");
    }

    /** Returns all windows. */
    KeyValueIterator<Windowed<K>, V> all();

    /**
     * Returns all windows in reverse order.
     *
     * @throws UnsupportedOperationException if the store does not support reverse iteration
     */
    default KeyValueIterator<Windowed<K>, V> backwardAll() {
        throw new UnsupportedOperationException(getClass().getName() + " cannot walk backwards");
    }

    /** Returns all windows that start in the time range. */
    KeyValueIterator<Windowed<K>, V> fetchAll(Instant timeFrom, Instant timeTo) throws IllegalArgumentException;

    /**
     * Returns all windows that start in the time range, in reverse order.
     *
     * @throws UnsupportedOperationException if the store does not support reverse iteration
     */
    default KeyValueIterator<Windowed<K>, V> backwardFetchAll(Instant timeFrom, Instant timeTo)
            throws IllegalArgumentException {
        throw new UnsupportedOperationException(getClass().getName() + " cannot walk backwards");
    }

    /**
     * Returns this store, regardless of the isolation level (KIP-892). Interactive queries always see only committed
     * data, and processors always see their own writes.
     */
    default ReadOnlyWindowStore<K, V> readOnly(IsolationLevel isolationLevel) {
        Objects.requireNonNull(isolationLevel, "isolationLevel cannot be null");
        return this;
    }
}
