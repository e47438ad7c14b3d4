package io.streamwright.state.spec;

import io.streamwright.DslStoreFormat;
import io.streamwright.state.KeyValueBytesStoreSupplier;
import io.streamwright.state.VersionedBytesStoreSupplier;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/**
 * The specification from which the engine builds a key-value store.
 *
 * @param supplier supplies the underlying bytes store, either built-in or {@linkplain #custom() custom}
 * @param keySerde null for the configured default
 * @param valueSerde the serde of the value without timestamp and headers; null for the configured default
 * @param logConfig the changelog topic's configuration; empty if logging is disabled
 * @param cachingEnabled whether table operators emit only the last update per key and transaction
 */
public record KeyValueStoreSpec<K, V>(
        String name,
        KeyValueBytesStoreSupplier supplier,
        @Nullable Serde<K> keySerde,
        @Nullable Serde<V> valueSerde,
        DslStoreFormat format,
        boolean loggingEnabled,
        Map<String, String> logConfig,
        boolean cachingEnabled)
        implements StoreSpec<KeyValueStoreSpec<K, V>> {

    /** Validates the specification and copies the changelog configuration. */
    public KeyValueStoreSpec {
        if (name.isEmpty()) {
            throw new IllegalArgumentException("a store needs a name, got an empty one");
        }
        supplier = BuiltInHeadersStore.store(supplier);
        if (supplier instanceof VersionedBytesStoreSupplier) {
            throw new IllegalArgumentException("store " + name + " has a supplier of versioned stores: build it with"
                    + " Stores.versionedKeyValueStoreBuilder(...)");
        }
        logConfig = loggingEnabled ? Map.copyOf(logConfig) : Map.of();
    }

    /** Creates a store specification that is named after the supplier, with logging enabled and caching disabled. */
    public static <K, V> KeyValueStoreSpec<K, V> of(
            KeyValueBytesStoreSupplier supplier,
            @Nullable Serde<K> keySerde,
            @Nullable Serde<V> valueSerde,
            DslStoreFormat format) {
        return new KeyValueStoreSpec<>(supplier.name(), supplier, keySerde, valueSerde, format, true, Map.of(), false);
    }

    @Override
    public DslStoreFormat supplierFormat() {
        return supplier instanceof BuiltInKeyValueStore ours ? ours.format() : DslStoreFormat.HEADERS;
    }

    @Override
    public Optional<StoreLocation> location() {
        if (supplier instanceof BuiltInLruStore) {
            return Optional.of(StoreLocation.IN_MEMORY);
        }
        return supplier instanceof BuiltInKeyValueStore ours ? Optional.of(ours.location()) : Optional.empty();
    }

    /** Returns whether the store also indexes values by timestamp. */
    public boolean rowsByTime() {
        return format != DslStoreFormat.PLAIN && supplier instanceof BuiltInKeyValueStore ours && ours.rowsByTime();
    }

    /** Returns the custom supplier, or empty for a built-in store. */
    public Optional<KeyValueBytesStoreSupplier> custom() {
        return location().isPresent() ? Optional.empty() : Optional.of(supplier);
    }

    @Override
    public KeyValueStoreSpec<K, V> withChangelog(Map<String, String> config) {
        return new KeyValueStoreSpec<>(name, supplier, keySerde, valueSerde, format, true, config, cachingEnabled);
    }

    @Override
    public KeyValueStoreSpec<K, V> withoutChangelog() {
        return new KeyValueStoreSpec<>(name, supplier, keySerde, valueSerde, format, false, Map.of(), cachingEnabled);
    }

    @Override
    public KeyValueStoreSpec<K, V> withCaching(boolean enabled) {
        return new KeyValueStoreSpec<>(
                name, supplier, keySerde, valueSerde, format, loggingEnabled, logConfig, enabled);
    }
}
