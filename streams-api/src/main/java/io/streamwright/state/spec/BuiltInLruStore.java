package io.streamwright.state.spec;

import io.streamwright.state.KeyValueBytesStoreSupplier;
import io.streamwright.state.KeyValueStore;
import org.apache.kafka.common.utils.Bytes;

/**
 * Supplies a built-in in-memory key-value store that evicts the least recently used entry.
 *
 * @param maxEntries the capacity; not negative
 */
public record BuiltInLruStore(String name, int maxEntries) implements KeyValueBytesStoreSupplier {

    /** Rejects a negative capacity. */
    public BuiltInLruStore {
        if (maxEntries < 0) {
            throw new IllegalArgumentException(
                    "store " + name + " is to keep at most " + maxEntries + " entries: the number cannot be negative");
        }
    }

    @Override
    public KeyValueStore<Bytes, byte[]> get() {
        return StoreProvider.installed().lruBytesStore(this);
    }

    @Override
    public String metricsScope() {
        return "in-memory-lru";
    }
}
