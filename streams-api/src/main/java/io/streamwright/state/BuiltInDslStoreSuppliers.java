package io.streamwright.state;

import io.streamwright.DslStoreFormat;
import io.streamwright.kstream.EmitStrategy;
import io.streamwright.state.spec.BuiltInHeadersStore;
import io.streamwright.state.spec.BuiltInSessionStore;
import io.streamwright.state.spec.BuiltInWindowStore;
import io.streamwright.state.spec.StoreLocation;

/**
 * The built-in store types for {@code dsl.store.suppliers.class} (KIP-954).
 *
 * <p>An operator's store type comes from, in order of precedence: the supplier or type in its {@link
 * io.streamwright.kstream.Materialized} or {@link io.streamwright.kstream.StreamJoined}, the topology's configuration,
 * and the application's configuration. The default is RocksDB.
 */
public class BuiltInDslStoreSuppliers {
    /** Supplies persistent RocksDB stores. */
    public static final DslStoreSuppliers ROCKS_DB = new RocksDBDslStoreSuppliers();

    /** Supplies in-memory stores. */
    public static final DslStoreSuppliers IN_MEMORY = new InMemoryDslStoreSuppliers();

    /** Exists for compatibility; the class has only static members. */
    public BuiltInDslStoreSuppliers() {}

    private static BuiltInWindowStore windows(StoreLocation location, DslWindowParams params) {
        boolean timeOrdered = isOnClose(params.emitStrategy());
        return new BuiltInWindowStore(
                params.name(),
                location,
                StoreTimes.ms(params.retentionPeriod(), "retentionPeriod"),
                StoreTimes.ms(params.windowSize(), "windowSize"),
                params.retainDuplicates(),
                timeOrdered,
                !timeOrdered || params.isSlidingWindow());
    }

    private static BuiltInSessionStore sessions(StoreLocation location, DslSessionParams params) {
        return new BuiltInSessionStore(
                params.name(),
                location,
                StoreTimes.ms(params.retentionPeriod(), "retentionPeriod"),
                isOnClose(params.emitStrategy()));
    }

    private static boolean isOnClose(EmitStrategy strategy) {
        return strategy.type() == EmitStrategy.StrategyType.ON_WINDOW_CLOSE;
    }

    /** Supplies persistent RocksDB stores. */
    public static class RocksDBDslStoreSuppliers implements DslStoreSuppliers {

        /** Creates the suppliers. Public so that the class can be named in the configuration. */
        public RocksDBDslStoreSuppliers() {}

        @Override
        public KeyValueBytesStoreSupplier keyValueStore(DslKeyValueParams params) {
            return switch (params.dslStoreFormat()) {
                case PLAIN -> Stores.persistentKeyValueStore(params.name());
                case TIMESTAMPED -> Stores.persistentTimestampedKeyValueStore(params.name());
                case HEADERS -> Stores.persistentTimestampedKeyValueStoreWithHeaders(params.name());
            };
        }

        @Override
        public WindowBytesStoreSupplier windowStore(DslWindowParams params) {
            BuiltInWindowStore store = windows(StoreLocation.PERSISTENT, params);
            return params.dslStoreFormat() == DslStoreFormat.HEADERS ? new BuiltInHeadersStore.Window(store) : store;
        }

        @Override
        public SessionBytesStoreSupplier sessionStore(DslSessionParams params) {
            BuiltInSessionStore store = sessions(StoreLocation.PERSISTENT, params);
            return params.storeFormat() == DslStoreFormat.HEADERS ? new BuiltInHeadersStore.Session(store) : store;
        }
    }

    /**
     * Supplies in-memory stores, which are restored from the changelog when a task starts. They store no headers,
     * regardless of the requested format.
     */
    public static class InMemoryDslStoreSuppliers implements DslStoreSuppliers {

        /** Creates the suppliers. Public so that the class can be named in the configuration. */
        public InMemoryDslStoreSuppliers() {}

        @Override
        public KeyValueBytesStoreSupplier keyValueStore(DslKeyValueParams params) {
            return Stores.inMemoryKeyValueStore(params.name());
        }

        @Override
        public WindowBytesStoreSupplier windowStore(DslWindowParams params) {
            return windows(StoreLocation.IN_MEMORY, params);
        }

        @Override
        public SessionBytesStoreSupplier sessionStore(DslSessionParams params) {
            return sessions(StoreLocation.IN_MEMORY, params);
        }
    }
}
