package io.streamwright.state.spec;

import io.streamwright.state.VersionedBytesStoreSupplier;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/**
 * The specification from which the engine builds a versioned store.
 *
 * @param supplier determines history retention and location
 * @param keySerde null for the configured default
 * @param valueSerde null for the configured default
 * @param logConfig the changelog topic's configuration; empty if logging is disabled
 */
public record VersionedStoreSpec<K, V>(
        String name,
        VersionedBytesStoreSupplier supplier,
        @Nullable Serde<K> keySerde,
        @Nullable Serde<V> valueSerde,
        boolean loggingEnabled,
        Map<String, String> logConfig)
        implements StoreSpec<VersionedStoreSpec<K, V>> {

    /** Validates the specification and copies the changelog configuration. */
    public VersionedStoreSpec {
        if (name.isEmpty()) {
            throw new IllegalArgumentException("a store needs a name, got an empty one");
        }
        logConfig = loggingEnabled ? Map.copyOf(logConfig) : Map.of();
    }

    /** Creates a store specification that is named after the supplier, with logging enabled. */
    public static <K, V> VersionedStoreSpec<K, V> of(
            VersionedBytesStoreSupplier supplier, @Nullable Serde<K> keySerde, @Nullable Serde<V> valueSerde) {
        return new VersionedStoreSpec<>(supplier.name(), supplier, keySerde, valueSerde, true, Map.of());
    }

    /** Returns the supplier if it is built-in, or empty if it is custom. */
    public Optional<BuiltInVersionedStore> builtIn() {
        return supplier instanceof BuiltInVersionedStore ours ? Optional.of(ours) : Optional.empty();
    }

    @Override
    public Optional<StoreLocation> location() {
        return builtIn().map(BuiltInVersionedStore::location);
    }

    /** Returns false, because a cache would drop intermediate versions. */
    @Override
    public boolean cachingEnabled() {
        return false;
    }

    @Override
    public VersionedStoreSpec<K, V> withChangelog(Map<String, String> config) {
        return new VersionedStoreSpec<>(name, supplier, keySerde, valueSerde, true, config);
    }

    @Override
    public VersionedStoreSpec<K, V> withoutChangelog() {
        return new VersionedStoreSpec<>(name, supplier, keySerde, valueSerde, false, Map.of());
    }

    /**
     * Returns this specification unchanged, because versioned stores do not support caching.
     *
     * @throws IllegalStateException if {@code enabled} is true
     */
    @Override
    public VersionedStoreSpec<K, V> withCaching(boolean enabled) {
        if (enabled) {
            throw new IllegalStateException(
                    "store " + name + " is versioned, and versioned stores do not support caching:"
                            + " every version counts; leave withCachingEnabled out");
        }
        return this;
    }
}
