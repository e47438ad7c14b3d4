package io.streamwright.state;

import io.streamwright.processor.StateStore;

/**
 * Supplies the underlying store that a {@link StoreBuilder} wraps. Must be thread-safe.
 *
 * <p>A supplied store needs only the operations that your topology and queries call. Without a scan of all keys:
 *
 * <ul>
 *   <li>A persistent store cannot be cleared, so it is restored on top of its entries, with a warning. Delete them
 *       yourself after a reset.
 *   <li>The keys of windows and sessions are also kept on the heap.
 *   <li>A persistent window or session store needs a changelog.
 * </ul>
 */
public interface StoreSupplier<T extends StateStore> {

    /** Returns the store's name. */
    String name();

    /** Returns a new store at each call. */
    T get();

    /** Returns the name of this store type in metrics. */
    String metricsScope();
}
