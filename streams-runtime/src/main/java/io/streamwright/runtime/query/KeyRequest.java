package io.streamwright.runtime.query;

import io.streamwright.store.query.KeyRead;

/**
 * A routed query, addressed to one partition of a store.
 *
 * @param partitions the partition count from which the caller derived {@code partition}
 * @param maxStalenessMs 0 unless the caller accepts standbys
 * @param isFromTask whether the caller is the code of a task, which must not wait for the open transaction of another
 */
record KeyRequest(String store, int partition, int partitions, long maxStalenessMs, KeyRead read, boolean isFromTask) {
    boolean acceptsStandbys() {
        return maxStalenessMs > 0;
    }
}
