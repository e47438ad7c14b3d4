package io.streamwright.replacement.state;

import io.streamwright.state.KeyValueBytesStoreSupplier;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.Stores;
import org.apache.kafka.common.utils.Bytes;

/** A supplier of persistent key-value stores as a class with a constructor. The engine treats it as a custom supplier. */
public class RocksDBKeyValueBytesStoreSupplier implements KeyValueBytesStoreSupplier {
    private final KeyValueBytesStoreSupplier supplier;

    /** Creates a supplier of stores for values with or without timestamps. */
    public RocksDBKeyValueBytesStoreSupplier(String name, boolean timestamped) {
        supplier = timestamped ? Stores.persistentTimestampedKeyValueStore(name) : Stores.persistentKeyValueStore(name);
    }

    @Override
    public String name() {
        return supplier.name();
    }

    @Override
    public KeyValueStore<Bytes, byte[]> get() {
        return supplier.get();
    }

    @Override
    public String metricsScope() {
        return supplier.metricsScope();
    }
}
