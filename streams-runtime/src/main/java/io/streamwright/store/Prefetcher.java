package io.streamwright.store;

import io.streamwright.store.committed.CommittedStore;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Prefetches a store's entries for the next input records, if the store is read by their keys.
 *
 * <p>The engine cannot see which keys user code reads, so the previous batch of records decides. A store behind a key
 * change or a selective filter is not prefetched.
 *
 * <p>Confined to the task's thread.
 */
final class Prefetcher {
    private final CommittedStore committed;

    private List<byte[]> previousKeys = List.of();
    private @Nullable Bytes lastRead;
    private long reads;

    Prefetcher(CommittedStore committed) {
        this.committed = committed;
    }

    /** Notes a read of committed state. */
    void read(Bytes key) {
        lastRead = key;
        reads++;
    }

    boolean isWanted() {
        return reads > 0 && committed.benefitsFromPrefetch();
    }

    void offer(List<byte[]> recordKeys) {
        Bytes sample = lastRead;
        if (sample != null
                && 2 * reads >= previousKeys.size()
                && isWanted()
                && previousKeys.stream().anyMatch(key -> Arrays.equals(key, sample.get()))) {
            committed.prefetch(recordKeys);
        }
        previousKeys = List.copyOf(recordKeys);
        reads = 0;
    }
}
