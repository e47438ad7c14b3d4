package io.streamwright.task.sink;

import io.streamwright.processor.api.Record;
import io.streamwright.task.input.RecordBytes;
import io.streamwright.topology.RawInput;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The records that a task has read and its sink has not committed, from which it cuts batches.
 *
 * <p>Batches start with one record and double with each success. After an error the task starts over, so a batch that
 * deadlocks or times out is not repeated at its size. A rejected batch is halved until one record is rejected alone.
 * If the sink cannot tell whether that record is at fault, the task starts over with the largest batch, which shows it other records.
 *
 * <p>Confined to the task's thread.
 */
final class Unwritten {
    private static final int MAX_BATCH_RECORDS = 4_096;

    private final ArrayDeque<Entry> entries = new ArrayDeque<>();
    private long bytes;
    private int batchLimit;

    /** The number of records at the front among which one was rejected; 0 if none was. */
    private int suspects;

    Unwritten(boolean isInDoubt) {
        batchLimit = isInDoubt ? MAX_BATCH_RECORDS : 1;
    }

    void add(Entry entry) {
        entries.add(entry);
        bytes += entry.bytes();
    }

    int size() {
        return entries.size();
    }

    @Nullable
    Entry first() {
        return entries.peekFirst();
    }

    boolean fillsBatch() {
        return entries.size() >= batchLimit;
    }

    /** Returns whether there is room for more: one batch is collected while another is written. */
    boolean hasRoom(long maxBytes) {
        return entries.size() < 2 * batchLimit && bytes < maxBytes;
    }

    /** Returns the next records to write, which end before the first one that is unreadable. They stay here. */
    List<Entry> nextBatch() {
        int limit = suspects > 0 ? Math.max(1, suspects / 2) : batchLimit;
        List<Entry> batch = new ArrayList<>(Math.min(limit, entries.size()));
        for (Entry entry : entries) {
            if (batch.size() == limit || entry.failure() != null) {
                break;
            }
            batch.add(entry);
        }
        return batch;
    }

    void written(int count) {
        if (suspects == 0 && count == batchLimit) {
            batchLimit = Math.min(MAX_BATCH_RECORDS, 2 * batchLimit);
        }
        remove(count);
    }

    void rejected(int count) {
        if (suspects == 0) {
            batchLimit = Math.max(1, batchLimit / 2);
        }
        suspects = count;
    }

    void remove(int count) {
        suspects = Math.max(0, suspects - count);
        for (int index = 0; index < count; index++) {
            bytes -= entries.remove().bytes();
        }
    }

    /**
     * A record of the sink's topic.
     *
     * @param sink the name of the sink that it is for
     * @param record null if it was written or skipped earlier, or cannot be deserialized
     * @param failure the exception of the deserializer, if any
     */
    record Entry(
            RawInput raw,
            String sink,
            @Nullable Record<?, ?> record,
            @Nullable Exception failure) {
        /** Counts the bytes twice, for the deserialized objects. */
        long bytes() {
            return 2 * RecordBytes.of(raw.key(), raw.value(), raw.headers());
        }
    }
}
