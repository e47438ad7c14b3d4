package io.streamwright.dsl.settings;

import static java.util.Objects.requireNonNull;

import io.streamwright.kstream.Materialized;
import io.streamwright.processor.StateStore;
import io.streamwright.state.StoreBuilder;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Gives the DSL read access to what a {@link Materialized} says about any kind of store. */
public abstract class StoreSettings<K extends @Nullable Object, V extends @Nullable Object, S extends StateStore>
        extends Materialized<K, V, S> {

    StoreSettings(Materialized<K, V, S> materialized) {
        super(requireNonNull(materialized, "materialized cannot be null"));
    }

    /** Returns the user-provided store name, or null. */
    public @Nullable String givenName() {
        return storeSupplier != null ? storeSupplier.name() : storeName;
    }

    public SerdePair<K, V> serdes() {
        return new SerdePair<>(keySerde, valueSerde);
    }

    static StoreBuilder<?> withLogging(StoreBuilder<?> builder, boolean enabled, Map<String, String> topicConfig) {
        if (enabled) {
            builder.withLoggingEnabled(topicConfig);
        } else {
            builder.withLoggingDisabled();
        }
        return builder;
    }
}
