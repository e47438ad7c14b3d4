package io.streamwright.log.embedded.read;

import io.streamwright.log.embedded.batch.RecordBatch;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Limits the total memory of the recently written batches that all partitions cache for readers, evicting the oldest
 * first. It keeps only batches that a reader has yet to reach: others would just be copied by the garbage collector.
 *
 * <p>Confined to the log's event loop.
 */
public final class TailCache {
    /** The overhead per cached batch: the batch object, its map entry and its queue entry. */
    static final int BYTES_PER_BATCH = 200;

    private final long maxBytes;
    private final Queue<Cached> oldestFirst = new ArrayDeque<>();
    private long bytes;

    /** Creates a cache of at most {@code maxBytes}; zero disables caching. */
    public TailCache(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Caches a written batch, evicting older ones as needed. */
    public void add(PartitionView view, RecordBatch batch) {
        if (cost(batch) > maxBytes || !view.hasReaderBefore(batch.nextOffset())) {
            return;
        }
        view.cache(batch);
        oldestFirst.add(new Cached(view, batch));
        bytes += cost(batch);
        while (bytes > maxBytes
                || (!oldestFirst.isEmpty() && oldestFirst.element().wasRead())) {
            Cached oldest = oldestFirst.remove();
            oldest.view.drop(oldest.batch);
            bytes -= cost(oldest.batch);
        }
    }

    private static long cost(RecordBatch batch) {
        return (long) batch.sizeBytes() + BYTES_PER_BATCH;
    }

    private record Cached(PartitionView view, RecordBatch batch) {
        boolean wasRead() {
            return !view.hasReaderBefore(batch.nextOffset());
        }
    }
}
