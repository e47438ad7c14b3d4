package io.streamwright.state;

import io.streamwright.processor.StateStore;

/** Supplies the underlying store that a {@link StoreBuilder} wraps. Must be thread-safe. */
public interface StoreSupplier<T extends StateStore> {

    /** Returns the store's name. */
    String name();

    /** Returns a new store at each call. */
    T get();

    /** Returns the name of this store type in metrics. */
    String metricsScope();
}
