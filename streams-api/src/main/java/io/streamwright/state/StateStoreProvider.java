package io.streamwright.state;

import java.util.List;

/**
 * Finds the queryable partitions of a store on this instance, for implementations of {@link QueryableStoreType}.
 * Thread-safe.
 */
public interface StateStoreProvider {

    /**
     * Returns the local stores of the given name and type, ordered by partition.
     *
     * @throws io.streamwright.errors.InvalidStateStoreException if there are none or one is not ready; the subclass
     *     indicates the reason
     */
    <T> List<T> stores(String storeName, QueryableStoreType<T> queryableStoreType);
}
