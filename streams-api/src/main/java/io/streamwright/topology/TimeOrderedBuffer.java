package io.streamwright.topology;

import io.streamwright.processor.StateStore;
import io.streamwright.processor.api.RecordMetadata;
import java.util.Optional;
import org.apache.kafka.common.header.Headers;
import org.jspecify.annotations.Nullable;

/**
 * The transactional store in which {@code KTable.suppress} buffers the latest update of each key until it is emitted.
 *
 * <p>It also stores the operator's stream time, so that the same updates are emitted after an abort or a crash. Used
 * only on the task's worker thread.
 */
public interface TimeOrderedBuffer<K extends @Nullable Object, V> extends StateStore, StreamTimeKeeper {
    /** Returned by {@link #firstTimeMs} if the buffer is empty. */
    long NOTHING_WAITS_MS = Long.MAX_VALUE;

    /**
     * An update of a table row.
     *
     * @param newValue the new value, or null for a deletion
     * @param oldValue the previous value, or null; in an update that leaves the buffer, the last emitted value
     * @param timestamp the timestamp of the record that caused the update, in ms since the epoch
     * @param headers that record's headers
     * @param origin that record's metadata; empty if it does not derive from an input record
     */
    record Update<K extends @Nullable Object, V>(
            K key,
            @Nullable V newValue,
            @Nullable V oldValue,
            long timestamp,
            Headers headers,
            Optional<RecordMetadata> origin) {}

    /**
     * The value that downstream operators currently see for a key whose latest update is still suppressed.
     *
     * @param forwarded the last emitted value; null if there is none or it was a tombstone
     */
    record Waiting<V>(@Nullable V forwarded) {}

    /** Advances stream time. Earlier times are ignored. */
    void advance(long streamTimeMs);

    /**
     * Buffers a table update. If it replaces a buffered update of the same key, it keeps that update's {@code timeMs}.
     *
     * @param timeMs the time that orders updates for emission, earliest first
     */
    void put(long timeMs, Update<K, V> update);

    /**
     * Returns a holder of the value last emitted for a key that has a suppressed update in the buffer, or null if the
     * key has none.
     */
    @Nullable
    Waiting<V> waiting(K key);

    /** Gives the buffered update of a key another new value. It keeps its place. Does nothing if the key has no such update. */
    void revise(K key, @Nullable V newValue);

    /** Returns the time of the earliest update; {@link #NOTHING_WAITS_MS} if there is none. */
    long firstTimeMs();

    /**
     * Removes and returns the earliest update. Ties are broken by serialized key.
     *
     * @throws java.util.NoSuchElementException if the buffer is empty
     */
    Unread<Update<K, V>> takeFirst();

    /** Returns the number of buffered updates. */
    int records();

    /** Returns the approximate size of the buffered updates, in bytes. */
    long bytes();
}
