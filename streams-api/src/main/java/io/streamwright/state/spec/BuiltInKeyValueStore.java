package io.streamwright.state.spec;

import io.streamwright.DslStoreFormat;
import io.streamwright.state.KeyValueBytesStoreSupplier;
import io.streamwright.state.KeyValueStore;
import org.apache.kafka.common.utils.Bytes;

/**
 * Supplies a built-in key-value store.
 *
 * @param rowsByTime whether timestamped values are also indexed by time, see {@link
 *     io.streamwright.topology.RowsByTime}
 * @param format the format that the supplier is meant for, see {@link StoreSpec#supplierFormat}
 */
public record BuiltInKeyValueStore(String name, StoreLocation location, boolean rowsByTime, DslStoreFormat format)
        implements KeyValueBytesStoreSupplier {

    /** Creates a supplier that is meant for any format. */
    public BuiltInKeyValueStore(String name, StoreLocation location, boolean rowsByTime) {
        this(name, location, rowsByTime, DslStoreFormat.HEADERS);
    }

    /** Creates a supplier whose store has no secondary index by record timestamp. */
    public BuiltInKeyValueStore(String name, StoreLocation location) {
        this(name, location, false);
    }

    /** Returns a copy whose store also indexes values by timestamp. */
    public BuiltInKeyValueStore withRowsByTime() {
        return new BuiltInKeyValueStore(name, location, true, format);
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
