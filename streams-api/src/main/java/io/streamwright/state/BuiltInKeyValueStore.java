package io.streamwright.state;

import org.apache.kafka.common.utils.Bytes;

/**
 * Supplies a built-in key-value store.
 *
 * @param rowsByTime whether timestamped values are also indexed by time, see {@link
 *     io.streamwright.topology.RowsByTime}
 */
public record BuiltInKeyValueStore(String name, StoreLocation location, boolean rowsByTime)
        implements KeyValueBytesStoreSupplier {

    /** Creates a supplier whose store has no secondary index by record timestamp. */
    BuiltInKeyValueStore(String name, StoreLocation location) {
        this(name, location, false);
    }

    /** Returns a copy whose store also indexes values by timestamp. */
    public BuiltInKeyValueStore withRowsByTime() {
        return new BuiltInKeyValueStore(name, location, true);
    }

    @Override
    public KeyValueStore<Bytes, byte[]> get() {
        return StoreProvider.installed().bytesStore(name, location);
    }

    @Override
    public String metricsScope() {
        return switch (location) {
            case PERSISTENT -> "rocksdb";
            case IN_MEMORY -> "in-memory";
        };
    }
}
