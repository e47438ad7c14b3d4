package io.streamwright.replacement.kstream;

import io.streamwright.kstream.Materialized;
import io.streamwright.processor.StateStore;
import io.streamwright.state.DslStoreSuppliers;
import io.streamwright.state.StoreSupplier;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/** A copy of a {@link Materialized} whose options can be read. */
public class MaterializedInternal<K, V, S extends StateStore> extends Materialized<K, V, S> {
    public MaterializedInternal(Materialized<K, V, S> materialized) {
        super(materialized);
    }

    public @Nullable Serde<K> keySerde() {
        return keySerde;
    }

    public @Nullable Serde<V> valueSerde() {
        return valueSerde;
    }

    public @Nullable String storeName() {
        return storeSupplier != null ? storeSupplier.name() : storeName;
    }

    public @Nullable String queryableStoreName() {
        return storeName();
    }

    public @Nullable StoreSupplier<S> storeSupplier() {
        return storeSupplier;
    }

    public Optional<DslStoreSuppliers> dslStoreSuppliers() {
        return Optional.ofNullable(dslStoreSuppliers);
    }

    public boolean loggingEnabled() {
        return loggingEnabled;
    }

    public Map<String, String> logConfig() {
        return topicConfig;
    }

    public boolean cachingEnabled() {
        return cachingEnabled;
    }
}
