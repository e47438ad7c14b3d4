package io.streamwright.log.embedded.read;

import io.streamwright.log.embedded.batch.RecordBatch;
import io.streamwright.log.embedded.storage.PartitionKey;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;

/**
 * The readers' view of one partition.
 *
 * <p>Thread-safe, with the log's loop as the only writer. Batches are stored and cached before the volatile visibility
 * field is updated, so a reader that reads that field first finds every visible batch.
 */
public final class PartitionView {
    private final PartitionKey key;
    private final ConcurrentNavigableMap<Long, RecordBatch> tail = new ConcurrentSkipListMap<>();
    private final List<PartitionCursor> readers = new CopyOnWriteArrayList<>();
    private volatile PartitionVisibility visible;
    private volatile boolean deleted;

    public PartitionView(PartitionKey key, PartitionVisibility visible) {
        this.key = key;
        this.visible = visible;
    }

    public PartitionKey key() {
        return key;
    }

    public PartitionVisibility visible() {
        return visible;
    }

    /** Makes more of the partition visible and wakes readers that have something new. Loop only. */
    public void publish(PartitionVisibility next) {
        boolean moved = next.stableOffset() != visible.stableOffset();
        visible = next;
        if (moved) {
            readers.forEach(PartitionCursor::wake);
        }
    }

    public boolean isDeleted() {
        return deleted;
    }

    /** Set before the batches are deleted, so that readers do not report them as corrupt. Loop only. */
    public void setDeleted(boolean isDeleted) {
        deleted = isDeleted;
        readers.forEach(PartitionCursor::wake);
    }

    /** Returns whether an assigned reader has yet to reach an offset. */
    public boolean hasReaderBefore(long offset) {
        return readers.stream().anyMatch(reader -> reader.isBefore(offset));
    }

    /** Removes the cached batches that start before an offset. Loop only. */
    public void evictBefore(long offset) {
        tail.headMap(offset).clear();
    }

    /** Caches a batch for readers near the log end. */
    void cache(RecordBatch batch) {
        tail.put(batch.baseOffset(), batch);
    }

    void drop(RecordBatch batch) {
        tail.remove(batch.baseOffset());
    }

    /** Returns the cached batch that contains an offset, or null. */
    @Nullable
    RecordBatch cached(long offset) {
        Map.Entry<Long, RecordBatch> floor = tail.floorEntry(offset);
        return floor != null && floor.getValue().nextOffset() > offset ? floor.getValue() : null;
    }

    void addReader(PartitionCursor reader) {
        readers.add(reader);
    }

    void removeReader(PartitionCursor reader) {
        readers.remove(reader);
    }
}
