package io.streamwright.query;

import io.streamwright.processor.api.ReadOnlyRecord;
import java.util.Objects;

/**
 * Queries a key-value store with headers for a key's value, timestamp and headers. The result is null if the key is
 * absent.
 */
public final class TimestampedKeyWithHeadersQuery<K, V> implements Query<ReadOnlyRecord<K, V>> {

    private final K key;
    private final boolean skipCache;

    private TimestampedKeyWithHeadersQuery(K key, boolean skipCache) {
        this.key = Objects.requireNonNull(key, "the key cannot be null");
        this.skipCache = skipCache;
    }

    /** Creates a query for the given key. */
    public static <K, V> TimestampedKeyWithHeadersQuery<K, V> withKey(K key) {
        return new TimestampedKeyWithHeadersQuery<>(key, false);
    }

    /** Returns a copy with the skip-cache flag set. The flag has no effect, because queries only see committed data. */
    public TimestampedKeyWithHeadersQuery<K, V> skipCache() {
        return new TimestampedKeyWithHeadersQuery<>(key, true);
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
