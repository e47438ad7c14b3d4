package io.streamwright.log.embedded.storage;

import io.streamwright.log.embedded.batch.RecordBatch;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The changes that one iteration of the log's event loop writes to storage atomically.
 *
 * <p>Confined to that loop. Storage reads it during {@link LogStorage#write} and keeps no reference.
 */
public final class StorageWrite {
    private final List<Append> appends = new ArrayList<>();
    private final Map<StateTable, Map<String, Optional<byte[]>>> values = new EnumMap<>(StateTable.class);
    private final List<Drop> drops = new ArrayList<>();
    private long droppedBytes;
    private long bytes;

    /** Adds a batch at its base offset. */
    public void append(PartitionKey partition, RecordBatch batch) {
        appends.add(new Append(partition, batch));
        bytes += batch.sizeBytes();
    }

    /** Sets the value of a key of a table; of several values the last one counts. */
    public void put(StateTable table, String key, byte[] value) {
        set(table, key, Optional.of(value));
        bytes += value.length;
    }

    /** Removes a key from a table; without effect if it is not there. */
    public void remove(StateTable table, String key) {
        set(table, key, Optional.empty());
    }

    private void set(StateTable table, String key, Optional<byte[]> value) {
        values.computeIfAbsent(table, _ -> new LinkedHashMap<>()).put(key, value);
    }

    /**
     * Deletes the batches that start in {@code [startOffset, endOffset)}, before this write's batches are appended.
     *
     * @param sizeBytes about how many bytes they have
     */
    public void dropBatches(PartitionKey partition, long startOffset, long endOffset, long sizeBytes) {
        drops.add(new Drop(partition, startOffset, endOffset));
        droppedBytes += sizeBytes;
    }

    long droppedBytes() {
        return droppedBytes;
    }

    public boolean isEmpty() {
        return appends.isEmpty() && values.isEmpty() && drops.isEmpty();
    }

    /** Returns the approximate size of the batches and values that this write adds. */
    public long sizeBytes() {
        return bytes;
    }

    /** Passes the batch deletions, appended batches and table updates to the sink, in that order. */
    public <E extends Exception> void replay(Sink<E> sink) throws E {
        for (Drop drop : drops) {
            sink.dropBatches(drop.partition, drop.startOffset, drop.endOffset);
        }
        for (Append append : appends) {
            sink.append(append.partition, append.batch);
        }
        for (Map.Entry<StateTable, Map<String, Optional<byte[]>>> table : values.entrySet()) {
            for (Map.Entry<String, Optional<byte[]>> entry : table.getValue().entrySet()) {
                sink.put(table.getKey(), entry.getKey(), entry.getValue().orElse(null));
            }
        }
    }

    /** Receives the individual operations of a write, to apply them to storage. */
    public interface Sink<E extends Exception> {
        void append(PartitionKey partition, RecordBatch batch) throws E;

        /** Sets a value, or removes the key if the value is null. */
        void put(StateTable table, String key, byte @Nullable [] value) throws E;

        void dropBatches(PartitionKey partition, long startOffset, long endOffset) throws E;
    }

    private record Drop(PartitionKey partition, long startOffset, long endOffset) {}

    private record Append(PartitionKey partition, RecordBatch batch) {}
}
