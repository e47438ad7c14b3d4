package io.streamwright.runtime.query;

import io.streamwright.store.query.KeyRead;

/**
 * A routed query, addressed to one partition of a store.
 *
 * @param partitions the partition count from which the caller derived {@code partition}
 * @param maxStalenessMs 0 unless the caller accepts standbys
 */
record KeyRequest(String store, int partition, int partitions, long maxStalenessMs, KeyRead read) {
    boolean acceptsStandbys() {
        return maxStalenessMs > 0;
    }
}
