package io.streamwright.state.spec;

import io.streamwright.processor.StateStore;

/**
 * A store that keeps record headers with its values, and gives DSL operators a view that reads and writes the values
 * without them (KIP-1285).
 */
public interface KeepsHeaders {

    /**
     * Returns a view of this store without headers. Reads omit the stored headers, and writes store only those that a
     * serializer adds. The same view is returned for as long as the store is open.
     */
    StateStore withoutHeaders();
}
