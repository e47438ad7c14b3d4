package io.streamwright.query;

import io.streamwright.state.VersionedRecord;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Queries a versioned store for one version of a key, by default the latest (KIP-960). The result is null if there is
 * no such version.
 */
public final class VersionedKeyQuery<K, V> implements Query<VersionedRecord<V>> {

    private final K key;
    private final @Nullable Instant asOf;

    private VersionedKeyQuery(K key, @Nullable Instant asOf) {
        this.key = Objects.requireNonNull(key, "key cannot be null");
        this.asOf = asOf;
    }

    /** Creates a query for the latest version of a key. */
    public static <K, V> VersionedKeyQuery<K, V> withKey(K key) {
        return new VersionedKeyQuery<>(key, null);
    }

    /** Returns a copy that queries the version that was valid at the given time. */
    public VersionedKeyQuery<K, V> asOf(Instant asOfTimestamp) {
        return new VersionedKeyQuery<>(key, Objects.requireNonNull(asOfTimestamp, "asOfTimestamp cannot be null"));
    }

    /** Returns the key. */
    public K key() {
        return key;
    }

    /** Returns the time to query, or empty for the latest version. */
    public Optional<Instant> asOfTimestamp() {
        return Optional.ofNullable(asOf);
    }
}
