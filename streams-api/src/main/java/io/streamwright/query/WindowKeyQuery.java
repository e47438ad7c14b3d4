package io.streamwright.query;

import io.streamwright.state.WindowStoreIterator;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;

/**
 * Queries a window store for a key's windows that start in an inclusive time range, earliest first.
 *
 * @param <V> the stored value type, which is {@code ValueAndTimestamp} for a timestamped store
 */
public class WindowKeyQuery<K, V> implements Query<WindowStoreIterator<V>> {

    private final K key;
    private final Instant timeFrom;
    private final Instant timeTo;

    private WindowKeyQuery(K key, Instant timeFrom, Instant timeTo) {
        this.key = Objects.requireNonNull(key, "key cannot be null");
        this.timeFrom = Objects.requireNonNull(timeFrom, "timeFrom cannot be null");
        this.timeTo = Objects.requireNonNull(timeTo, "timeTo cannot be null");
    }

    /** Creates a query for the windows of a key that start in an inclusive time range. */
    public static <K, V> WindowKeyQuery<K, V> withKeyAndWindowStartRange(K key, Instant timeFrom, Instant timeTo) {
        return new WindowKeyQuery<>(key, timeFrom, timeTo);
    }

    /** Returns the key. */
    public K getKey() {
        return key;
    }

    /** Returns the earliest window start time to include; never empty. */
    public Optional<Instant> getTimeFrom() {
        return Optional.of(timeFrom);
    }

    /** Returns the latest window start time to include; never empty. */
    public Optional<Instant> getTimeTo() {
        return Optional.of(timeTo);
    }

    @Override
    public String toString() {
        return "WindowKeyQuery(key=" + key + ", timeFrom=" + timeFrom + ", timeTo=" + timeTo + ")";
    }
}
