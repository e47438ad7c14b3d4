package io.streamwright;

import io.streamwright.state.BuiltInDslStoreSuppliers.RocksDBDslStoreSuppliers;
import io.streamwright.state.DslStoreSuppliers;
import java.util.Optional;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;

/** Resolves the default store type and format of DSL operators (KIP-954, KIP-1285). */
final class DefaultStores {
    private static final ConfigDef SETTING = new ConfigDef()
            .define(
                    StreamsConfig.DSL_STORE_SUPPLIERS_CLASS_CONFIG,
                    ConfigDef.Type.CLASS,
                    RocksDBDslStoreSuppliers.class,
                    ConfigDef.Importance.LOW,
                    "Makes the stores of operators of the DSL for which the program chooses none.");

    private DefaultStores() {}

    /**
     * Returns the configured store suppliers, preferring the topology's settings to the application's.
     *
     * @throws ConfigException if the class does not implement {@link DslStoreSuppliers}
     */
    static DslStoreSuppliers in(@Nullable TopologyConfig topology, StreamsConfig config) {
        Optional<DslStoreSuppliers> ofTopology =
                topology == null ? Optional.empty() : topology.resolveDslStoreSuppliers();
        return ofTopology.orElseGet(() -> in(config));
    }

    /** Returns whether rows of operators' stores are to keep headers (KIP-1285). */
    static boolean keepHeaders(StreamsConfig config) {
        return config.getString(StreamsConfig.DSL_STORE_FORMAT_CONFIG)
                .equalsIgnoreCase(StreamsConfig.DSL_STORE_FORMAT_HEADERS);
    }

    private static DslStoreSuppliers in(StreamsConfig config) {
        AbstractConfig reading = new AbstractConfig(SETTING, config.originals(), false);
        Class<?> named = reading.getClass(StreamsConfig.DSL_STORE_SUPPLIERS_CLASS_CONFIG);
        if (!DslStoreSuppliers.class.isAssignableFrom(named)) {
            throw new ConfigException(
                    StreamsConfig.DSL_STORE_SUPPLIERS_CLASS_CONFIG,
                    named.getName(),
                    "it must implement " + DslStoreSuppliers.class.getName());
        }
        return reading.getConfiguredInstance(StreamsConfig.DSL_STORE_SUPPLIERS_CLASS_CONFIG, DslStoreSuppliers.class);
    }
}
