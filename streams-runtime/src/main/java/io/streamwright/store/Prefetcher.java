package io.streamwright.store;

import io.streamwright.store.committed.CommittedStore;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether to load a store's entries for the keys of upcoming input records in one batch, which pays if
 * processors look the store up by record key.
 *
 * <p>The keys that user code will read are not known in advance, so this is inferred from the reads during the previous
 * batch of records. A store downstream of a key change or a selective filter is not prefetched.
 *
 * <p>Confined to the task's thread.
 */
final class Prefetcher {
    private final CommittedStore committed;

    private List<byte[]> previousKeys = List.of();
    private @Nullable Bytes firstRead;
    private long reads;

    Prefetcher(CommittedStore committed) {
        this.committed = committed;
    }

    /** Records a lookup of {@code key}, to detect whether the store is read by the keys of input records. */
    void read(Bytes key) {
        if (reads++ == 0) {
            firstRead = key;
        }
    }

    boolean isWanted() {
        return reads > 0 && committed.benefitsFromPrefetch();
    }

    /** Starts the next batch of records, and returns whether prefetching their keys seems useful. Keeps the list. */
    boolean nextBatch(List<byte[]> recordKeys) {
        Bytes sample = firstRead;
        boolean useful = sample != null
                && 2 * reads >= previousKeys.size()
                && isWanted()
                && previousKeys.stream().anyMatch(key -> Arrays.equals(key, sample.get()));
        previousKeys = recordKeys;
        reads = 0;
        return useful;
    }
}
