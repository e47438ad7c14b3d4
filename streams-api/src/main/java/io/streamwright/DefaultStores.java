package io.streamwright;

import io.streamwright.state.BuiltInDslStoreSuppliers.RocksDBDslStoreSuppliers;
import io.streamwright.state.DslStoreSuppliers;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Resolves the default store type and format of DSL operators (KIP-954, KIP-1285). */
final class DefaultStores {

    private DefaultStores() {}

    /**
     * Returns the configured store suppliers, preferring the topology's settings to the application's.
     */
    static DslStoreSuppliers in(@Nullable TopologyConfig topology, StreamsConfig config) {
        Optional<DslStoreSuppliers> ofTopology =
                topology == null ? Optional.empty() : topology.resolveDslStoreSuppliers();
        return ofTopology.orElseGet(() -> in(config));
    }

    /** Returns whether {@code dsl.store.format} asks DSL stores to keep record headers with their values (KIP-1285). */
    static boolean keepHeaders(StreamsConfig config) {
        return config.getString(StreamsConfig.DSL_STORE_FORMAT_CONFIG)
                .equalsIgnoreCase(StreamsConfig.DSL_STORE_FORMAT_HEADERS);
    }

    private static DslStoreSuppliers in(StreamsConfig config) {
        DslStoreSuppliers configured =
                config.getConfiguredInstance(StreamsConfig.DSL_STORE_SUPPLIERS_CLASS_CONFIG, DslStoreSuppliers.class);
        return configured == null ? new RocksDBDslStoreSuppliers() : configured;
    }
}
