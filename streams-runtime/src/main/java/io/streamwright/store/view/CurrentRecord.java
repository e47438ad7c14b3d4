package io.streamwright.store.view;

import io.streamwright.topology.UndoLog;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;

/** Gives stores access to the record being processed. Called by the worker that owns the task. */
@FunctionalInterface
public interface CurrentRecord {

    /** Returns the record's timestamp in ms since the epoch; -1 before the first record. */
    long timestamp();

    /** Returns the record's headers, which must not be modified; empty if there is no current record. */
    default Headers headers() {
        return new RecordHeaders();
    }

    /** Notes that the record has changed something that only a rewind would undo. */
    default void noteEffect() {}

    /** Notes that the record has written a key and value of this size, which is an effect that the {@link #undoLog} has. */
    default void noteWrite(int sizeBytes) {}

    /** Notes that a record cache has grown, which an update of a large row can cause with a small write. */
    default void noteCached(long sizeBytes) {}

    /** Returns the log that undoes the record's writes. By default it never records. */
    default UndoLog undoLog() {
        return new UndoLog();
    }

    /**
     * Returns the time beyond which a store must not advance when it expires state that older records may still need.
     *
     * @param timeMs the time to which the entry that is being written would advance the store
     * @param storedMs the store's time so far
     */
    default long expiryLimitMs(String store, long timeMs, long storedMs) {
        return Long.MAX_VALUE;
    }
}
