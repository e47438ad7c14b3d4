package io.streamwright.replacement.state;

import io.streamwright.state.KeyValueBytesStoreSupplier;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.StoreBuilder;
import io.streamwright.state.Stores;
import io.streamwright.state.spec.SpecifiedStoreBuilder;
import io.streamwright.state.spec.StoreSpec;
import java.util.Map;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.utils.Time;
import org.jspecify.annotations.Nullable;

/** The result of {@link Stores#keyValueStoreBuilder} as a class with a constructor. Not thread-safe. */
public class KeyValueStoreBuilder<K, V> implements SpecifiedStoreBuilder<KeyValueStore<K, V>> {
    private final SpecifiedStoreBuilder<KeyValueStore<K, V>> builder;

    /** Creates a builder. The time is ignored: stores read the application's clock. */
    public KeyValueStoreBuilder(
            KeyValueBytesStoreSupplier supplier,
            @Nullable Serde<K> keySerde,
            @Nullable Serde<V> valueSerde,
            Time time) {
        builder = (SpecifiedStoreBuilder<KeyValueStore<K, V>>)
                Stores.keyValueStoreBuilder(supplier, keySerde, valueSerde);
    }

    @Override
    public StoreBuilder<KeyValueStore<K, V>> withCachingEnabled() {
        builder.withCachingEnabled();
        return this;
    }

    @Override
    public StoreBuilder<KeyValueStore<K, V>> withCachingDisabled() {
        builder.withCachingDisabled();
        return this;
    }

    @Override
    public StoreBuilder<KeyValueStore<K, V>> withLoggingEnabled(Map<String, String> config) {
        builder.withLoggingEnabled(config);
        return this;
    }

    @Override
    public StoreBuilder<KeyValueStore<K, V>> withLoggingDisabled() {
        builder.withLoggingDisabled();
        return this;
    }

    @Override
    public StoreSpec<?> spec() {
        return builder.spec();
    }

    @Override
    public KeyValueStore<K, V> build() {
        return builder.build();
    }
}
