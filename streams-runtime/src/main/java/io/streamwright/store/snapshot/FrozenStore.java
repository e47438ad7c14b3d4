package io.streamwright.store.snapshot;

import io.streamwright.KeyValue;
import io.streamwright.store.committed.BytesIterator;
import io.streamwright.store.committed.Checkpoint;
import io.streamwright.store.committed.CommittedSnapshot;
import io.streamwright.store.committed.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.utils.Bytes;

/**
 * The entries of a store as of one commit, which an upload reads while the task goes on.
 *
 * <p>Thread-safe. Reading a closed database would crash the JVM, so the task closes this first. It then waits for the
 * current batch of entries, during which nothing but the store is accessed.
 */
public final class FrozenStore implements AutoCloseable {
    private static final int BATCH_ENTRIES = 2_000;
    private static final int BATCH_BYTES = 256 << 10;

    private final long position;
    private final Checkpoint checkpoint;
    private CompletableFuture<List<CommittedSnapshot>> parts;
    private long rowsRead;
    private boolean closed;

    /** Takes over the views of a store's rows and indexes, which equal its changelog before {@code position}. */
    public FrozenStore(long position, Checkpoint checkpoint, CompletableFuture<List<CommittedSnapshot>> parts) {
        this.position = position;
        this.checkpoint = checkpoint;
        this.parts = parts;
    }

    long position() {
        return position;
    }

    Checkpoint checkpoint() {
        return checkpoint;
    }

    /**
     * Returns the first entries of a range; none only if it has none.
     *
     * @throws CancellationException if the store was closed
     */
    synchronized List<KeyValue<Bytes, byte[]>> read(int part, KeyRange range) {
        if (closed) {
            throw new CancellationException("the store was closed");
        }
        List<KeyValue<Bytes, byte[]>> batch = new ArrayList<>();
        try (BytesIterator entries = parts.join().get(part).iterate(range, true)) {
            for (long bytes = 0;
                    entries.isValid() && bytes < BATCH_BYTES && batch.size() < BATCH_ENTRIES;
                    entries.advance()) {
                KeyValue<Bytes, byte[]> entry = KeyValue.pair(entries.key(), entries.value());
                batch.add(entry);
                bytes += (long) entry.key.get().length + entry.value.length;
            }
        }
        rowsRead += part == 0 ? batch.size() : 0;
        return batch;
    }

    /** Returns how many entries have been read, without those of indexes. */
    synchronized long rowsRead() {
        return rowsRead;
    }

    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            parts.exceptionally(_ -> List.of()).join().forEach(CommittedSnapshot::close);
            parts = CompletableFuture.completedFuture(List.of()); // frees the old entries of an in-memory store
        }
    }
}
