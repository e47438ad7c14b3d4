package io.streamwright.store.view;

import io.streamwright.KeyValue;
import io.streamwright.metrics.StoreMeter;
import io.streamwright.store.committed.KeyRange;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The serialized entries underlying a typed store: either the task's transactional state or a committed view.
 *
 * <p>Owner: the worker that owns the task, or the querying thread.
 */
public interface StoreBytes {

    /** Returns the value of a key; null if there is none. */
    byte @Nullable [] get(Bytes key);

    /** Like {@link #get}, for the one key that is read with every record. An unchanged value may be the same array. */
    default byte @Nullable [] getOften(Bytes key) {
        return get(key);
    }

    /**
     * Sets the value of a key; null deletes it.
     *
     * @throws UnsupportedOperationException if the store is read-only
     */
    void put(Bytes key, byte @Nullable [] value);

    /**
     * Sets or deletes a key in a store with headers.
     *
     * @param headersOfDeletion the headers of the changelog tombstone; a non-null value contains its own headers
     */
    default void put(Bytes key, byte @Nullable [] value, Header[] headersOfDeletion) {
        put(key, value);
    }

    /**
     * Checks that writes are allowed, for operations that may end up writing nothing.
     *
     * @throws UnsupportedOperationException if the store is read-only
     */
    void requireWritable();

    /** Opens a snapshot iterator. */
    StoreIterator iterate(KeyRange range, boolean forward);

    /** Returns the first entry of a range in iteration order; null if there is none. */
    default @Nullable KeyValue<Bytes, byte[]> nearest(KeyRange range, boolean forward) {
        try (StoreIterator entries = iterate(range, forward)) {
            return entries.isValid() ? KeyValue.pair(entries.key(), entries.value()) : null;
        }
    }

    /**
     * Names the rows that a query reads, as a test of the keys that a transaction has written. A store calls this if its reads also touch
     * metadata or other rows, or depend on them. From the first call on, the query waits for the named rows alone.
     */
    default void readsRows(Predicate<WrittenKeys> areWritten) {}

    /** Makes queries treat keys as written by the open transaction, until {@link #endAnnouncements}. Any thread may call the supplier. */
    default void announceWrites(Supplier<List<Bytes>> keys) {
        requireWritable();
    }

    /** Notes that the announced keys were written. */
    default void endAnnouncements() {
        requireWritable();
    }

    /** Returns whether the open transaction wrote a key. */
    default boolean isInOpenTransaction(Bytes key) {
        return false;
    }

    long approximateEntries();

    /** Returns the current record's timestamp, which is used for the changelog records of plain values. */
    long currentTimestamp();

    /** Returns a copy of the current record's headers; empty for a read-only store. */
    default Headers currentHeaders() {
        return new RecordHeaders();
    }

    /** Returns the estimated heap usage of uncommitted writes. */
    long uncommittedBytes();

    /** Returns, for each input partition, the first offset not reflected in the committed entries. */
    Map<TopicPartition, Long> consumed();

    boolean isClosed();

    /** Returns the meter for the operations of the typed store. Called once, when that store opens. */
    default StoreMeter meter() {
        return StoreMeter.unpublished();
    }

    /** See {@link CurrentRecord#expiryLimitMs}. */
    default long expiryLimitMs(long timeMs, long storedMs) {
        return Long.MAX_VALUE;
    }
}
