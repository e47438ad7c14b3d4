package io.streamwright.query;

import java.util.Objects;

/** Queries a key-value store for the value of a key, without its timestamp. The result is null if the key is absent. */
public final class KeyQuery<K, V> implements Query<V> {

    private final K key;
    private final boolean skipCache;

    private KeyQuery(K key, boolean skipCache) {
        this.key = Objects.requireNonNull(key, "the key cannot be null");
        this.skipCache = skipCache;
    }

    /** Creates a query for the given key. */
    public static <K, V> KeyQuery<K, V> withKey(K key) {
        return new KeyQuery<>(key, false);
    }

    /** Returns a copy with the skip-cache flag set. The flag has no effect, because queries only see committed data. */
    public KeyQuery<K, V> skipCache() {
        return new KeyQuery<>(key, true);
    }

    /** Returns the key. */
    public K getKey() {
        return key;
    }

    /** Returns whether the skip-cache flag is set. */
    public boolean isSkipCache() {
        return skipCache;
    }
}
