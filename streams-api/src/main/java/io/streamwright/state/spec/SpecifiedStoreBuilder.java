package io.streamwright.state.spec;

import io.streamwright.processor.StateStore;
import io.streamwright.state.StoreBuilder;
import io.streamwright.state.Stores;
import java.util.Map;

/**
 * A store builder that exposes the store's type, serdes and settings as a {@code StoreSpec}, so that the engine can
 * build a transactional store from them. All builders from {@link Stores} implement it.
 */
public interface SpecifiedStoreBuilder<T extends StateStore> extends StoreBuilder<T> {

    /** Returns the store's specification. */
    StoreSpec<?> spec();

    @Override
    default Map<String, String> logConfig() {
        return spec().logConfig();
    }

    @Override
    default boolean loggingEnabled() {
        return spec().loggingEnabled();
    }

    @Override
    default String name() {
        return spec().name();
    }
}
