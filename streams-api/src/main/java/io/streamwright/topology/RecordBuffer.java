package io.streamwright.topology;

import io.streamwright.processor.StateStore;
import io.streamwright.processor.api.Record;
import io.streamwright.processor.api.RecordMetadata;
import java.util.Optional;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The transactional store in which a stream-table join buffers stream records until their grace period has passed
 * (KIP-923). A key may have multiple records.
 *
 * <p>It also stores the operator's stream time, so that the same records are released after an abort or a crash. Used
 * only on the task's worker thread.
 */
public interface RecordBuffer<K extends @Nullable Object, V> extends StateStore, StreamTimeKeeper {

    /**
     * A record from the buffer, with its original timestamp and headers.
     *
     * @param origin the input record's metadata; empty if the record does not derive from one
     * @param place its key in the store
     */
    record Waited<K extends @Nullable Object, V>(
            Unread<Record<K, V>> record, long timestamp, Optional<RecordMetadata> origin, Bytes place) {}

    /**
     * Buffers a record, and advances stream time to its timestamp if that is later.
     *
     * @param origin the topic, partition and offset of the input record that it derives from, if any
     */
    void put(Record<K, V> record, Optional<RecordMetadata> origin);

    /**
     * Returns the earliest record in a time range. Ties are broken by serialized key, then by arrival.
     *
     * @param fromMs a lower bound for the timestamps of all buffered records
     * @param after a removed record that precedes all buffered ones, or null. The search starts there, and so does not
     *     pass the deleted records with the same timestamp again
     * @param toMs the inclusive end of the range
     * @return null if the range has no record
     */
    @Nullable
    Waited<K, V> first(long fromMs, @Nullable Waited<K, V> after, long toMs);

    void remove(Waited<K, V> record);

    /** Deserializes a record that was removed. */
    Record<K, V> read(HeldResult removed);
}
