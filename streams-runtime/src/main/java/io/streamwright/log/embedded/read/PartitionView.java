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
 * The part of a partition that the log's event loop shares with reader threads: its readable offsets and cached recent
 * batches.
 *
 * <p>Thread-safe, with that loop as the only writer. Batches are stored and cached before the volatile offsets are
 * updated, so a reader that reads the offsets first finds every visible batch.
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

    /**
     * Replaces the offsets and aborted transactions that readers see, and wakes the readers if the last stable offset
     * has moved. Called only by the log's event loop.
     */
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

    /**
     * Sets whether the partition is deleted, and wakes its readers. The log's event loop, the only caller, does so
     * before it deletes the batches, so that readers do not report corruption.
     */
    public void setDeleted(boolean isDeleted) {
        deleted = isDeleted;
        readers.forEach(PartitionCursor::wake);
    }

    /** Returns whether an assigned reader has yet to reach an offset. */
    public boolean hasReaderBefore(long offset) {
        return readers.stream().anyMatch(reader -> reader.isBefore(offset));
    }

    /** Removes the cached batches that start before an offset. Called only by the log's event loop. */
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
