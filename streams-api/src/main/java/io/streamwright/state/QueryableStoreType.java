package io.streamwright.state;

import io.streamwright.processor.StateStore;

/**
 * A store type for interactive queries. {@link QueryableStoreTypes} has the built-in ones.
 *
 * @param <T> the interface through which the store is queried
 */
public interface QueryableStoreType<T> {

    /** Returns whether the given store can be queried through this store type. */
    boolean accepts(StateStore stateStore);

    /**
     * Creates a combined view of the store's partitions on this instance.
     *
     * @param storeProvider finds the partitions; call it for every query, because tasks can migrate
     */
    T create(StateStoreProvider storeProvider, String storeName);
}
