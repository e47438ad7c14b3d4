package io.streamwright.state.spec;

import io.streamwright.DslStoreFormat;
import io.streamwright.state.WindowBytesStoreSupplier;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/**
 * The specification from which the engine builds a window store.
 *
 * @param supplier determines retention and location
 * @param keySerde null for the configured default
 * @param valueSerde the serde of the value without timestamp and headers; null for the configured default
 * @param logConfig the changelog topic's configuration; empty if logging is disabled
 * @param cachingEnabled whether table operators emit only the last update per window and transaction
 */
public record WindowStoreSpec<K, V>(
        String name,
        WindowBytesStoreSupplier supplier,
        @Nullable Serde<K> keySerde,
        @Nullable Serde<V> valueSerde,
        DslStoreFormat format,
        boolean loggingEnabled,
        Map<String, String> logConfig,
        boolean cachingEnabled)
        implements StoreSpec<WindowStoreSpec<K, V>> {

    /** Validates the specification and copies the changelog configuration. */
    public WindowStoreSpec {
        if (name.isEmpty()) {
            throw new IllegalArgumentException("a store needs a name, got an empty one");
        }
        supplier = BuiltInHeadersStore.store(supplier);
        logConfig = loggingEnabled ? Map.copyOf(logConfig) : Map.of();
    }

    /** Creates a store specification that is named after the supplier, with logging enabled and caching disabled. */
    public static <K, V> WindowStoreSpec<K, V> of(
            WindowBytesStoreSupplier supplier,
            @Nullable Serde<K> keySerde,
            @Nullable Serde<V> valueSerde,
            DslStoreFormat format) {
        return new WindowStoreSpec<>(supplier.name(), supplier, keySerde, valueSerde, format, true, Map.of(), false);
    }

    /** Returns the supplier if it is built-in, or empty if it is custom. */
    public Optional<BuiltInWindowStore> builtIn() {
        return supplier instanceof BuiltInWindowStore ours ? Optional.of(ours) : Optional.empty();
    }

    @Override
    public DslStoreFormat supplierFormat() {
        return supplier instanceof BuiltInWindowStore ours ? ours.format() : DslStoreFormat.HEADERS;
    }

    @Override
    public Optional<StoreLocation> location() {
        return builtIn().map(BuiltInWindowStore::location);
    }

    @Override
    public OptionalLong retentionMs() {
        return OptionalLong.of(supplier.retentionPeriod());
    }

    @Override
    public WindowStoreSpec<K, V> withChangelog(Map<String, String> config) {
        return new WindowStoreSpec<>(name, supplier, keySerde, valueSerde, format, true, config, cachingEnabled);
    }

    @Override
    public WindowStoreSpec<K, V> withoutChangelog() {
        return new WindowStoreSpec<>(name, supplier, keySerde, valueSerde, format, false, Map.of(), cachingEnabled);
    }

    @Override
    public WindowStoreSpec<K, V> withCaching(boolean enabled) {
        return new WindowStoreSpec<>(name, supplier, keySerde, valueSerde, format, loggingEnabled, logConfig, enabled);
    }
}
