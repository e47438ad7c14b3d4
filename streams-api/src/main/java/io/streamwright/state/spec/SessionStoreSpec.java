package io.streamwright.state.spec;

import io.streamwright.DslStoreFormat;
import io.streamwright.state.SessionBytesStoreSupplier;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/**
 * The specification from which the engine builds a session store.
 *
 * @param supplier determines retention and location
 * @param keySerde null for the configured default
 * @param valueSerde null for the configured default
 * @param format plain or with headers
 * @param logConfig the changelog topic's configuration; empty if logging is disabled
 * @param cachingEnabled whether table operators emit only the last update per session and transaction
 */
public record SessionStoreSpec<K, V>(
        String name,
        SessionBytesStoreSupplier supplier,
        @Nullable Serde<K> keySerde,
        @Nullable Serde<V> valueSerde,
        DslStoreFormat format,
        boolean loggingEnabled,
        Map<String, String> logConfig,
        boolean cachingEnabled)
        implements StoreSpec<SessionStoreSpec<K, V>> {

    /** Validates the specification and copies the changelog configuration. */
    public SessionStoreSpec {
        if (name.isEmpty()) {
            throw new IllegalArgumentException("a store needs a name, got an empty one");
        }
        supplier = BuiltInHeadersStore.store(supplier);
        if (format == DslStoreFormat.TIMESTAMPED) {
            throw new IllegalArgumentException(
                    "session store " + name + " keeps no timestamps: a session's end is in its key");
        }
        logConfig = loggingEnabled ? Map.copyOf(logConfig) : Map.of();
    }

    /** Creates a store specification that is named after the supplier, with logging enabled and caching disabled. */
    public static <K, V> SessionStoreSpec<K, V> of(
            SessionBytesStoreSupplier supplier,
            @Nullable Serde<K> keySerde,
            @Nullable Serde<V> valueSerde,
            DslStoreFormat format) {
        return new SessionStoreSpec<>(supplier.name(), supplier, keySerde, valueSerde, format, true, Map.of(), false);
    }

    /** Returns the supplier if it is built-in, or empty if it is custom. */
    public Optional<BuiltInSessionStore> builtIn() {
        return supplier instanceof BuiltInSessionStore ours ? Optional.of(ours) : Optional.empty();
    }

    @Override
    public DslStoreFormat supplierFormat() {
        return supplier instanceof BuiltInSessionStore ours ? ours.format() : DslStoreFormat.HEADERS;
    }

    @Override
    public Optional<StoreLocation> location() {
        return builtIn().map(BuiltInSessionStore::location);
    }

    @Override
    public OptionalLong retentionMs() {
        return OptionalLong.of(supplier.retentionPeriod());
    }

    @Override
    public SessionStoreSpec<K, V> withChangelog(Map<String, String> config) {
        return new SessionStoreSpec<>(name, supplier, keySerde, valueSerde, format, true, config, cachingEnabled);
    }

    @Override
    public SessionStoreSpec<K, V> withoutChangelog() {
        return new SessionStoreSpec<>(name, supplier, keySerde, valueSerde, format, false, Map.of(), cachingEnabled);
    }

    @Override
    public SessionStoreSpec<K, V> withCaching(boolean enabled) {
        return new SessionStoreSpec<>(name, supplier, keySerde, valueSerde, format, loggingEnabled, logConfig, enabled);
    }
}
