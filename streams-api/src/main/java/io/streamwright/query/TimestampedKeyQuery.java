package io.streamwright.query;

import io.streamwright.state.ValueAndTimestamp;
import java.util.Objects;

/** Queries a timestamped key-value store for a key's value and timestamp. The result is null if the key is absent. */
public final class TimestampedKeyQuery<K, V> implements Query<ValueAndTimestamp<V>> {

    private final K key;
    private final boolean skipCache;

    private TimestampedKeyQuery(K key, boolean skipCache) {
        this.key = Objects.requireNonNull(key, "the key cannot be null");
        this.skipCache = skipCache;
    }

    /** Creates a query for the given key. */
    public static <K, V> TimestampedKeyQuery<K, V> withKey(K key) {
        return new TimestampedKeyQuery<>(key, false);
    }

    /** Returns a copy with the skip-cache flag set. The flag has no effect, because queries only see committed data. */
    public TimestampedKeyQuery<K, V> skipCache() {
        return new TimestampedKeyQuery<>(key, true);
    }

    /** Returns the key. */
    public K key() {
        return key;
    }

    /** Returns whether the skip-cache flag is set. */
    public boolean isSkipCache() {
        return skipCache;
    }
}
