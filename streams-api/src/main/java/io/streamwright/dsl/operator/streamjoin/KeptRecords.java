package io.streamwright.dsl.operator.streamjoin;

import io.streamwright.processor.StateStore;
import io.streamwright.processor.api.ProcessingContext;
import io.streamwright.processor.api.Record;
import io.streamwright.state.TimestampedWindowStoreWithHeaders;
import io.streamwright.state.ValueTimestampHeaders;
import io.streamwright.state.WindowStore;
import io.streamwright.state.WindowStoreIterator;
import io.streamwright.state.composite.MappedEntries;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.jspecify.annotations.Nullable;

/**
 * The window store of one join side, with or without header support.
 *
 * <p>Confined to the task's thread.
 */
interface KeptRecords<K, V> {

    /** Opens the named window store, which must retain duplicates. */
    @SuppressWarnings("unchecked") // the store is this join's
    static <K, V> KeptRecords<K, V> in(ProcessingContext context, String storeName) {
        StateStore store = context.getStateStore(storeName);
        return store instanceof TimestampedWindowStoreWithHeaders<?, ?> withHeaders
                ? new WithHeaders<>((TimestampedWindowStoreWithHeaders<K, V>) withHeaders)
                : new Plain<>((WindowStore<K, V>) store);
    }

    void keep(K key, Record<?, ? extends @Nullable V> record);

    /** Returns a key's values in {@code [fromMs, toMs]}, oldest first. The caller must close the iterator. */
    WindowStoreIterator<V> find(K key, long fromMs, long toMs);

    WindowStore<K, ?> store();

    /** The window store of one side of a stream-stream join, when it keeps values without record headers. */
    record Plain<K, V>(WindowStore<K, V> store) implements KeptRecords<K, V> {
        @Override
        public void keep(K key, Record<?, ? extends @Nullable V> record) {
            store.put(key, record.value(), record.timestamp());
        }

        @Override
        public WindowStoreIterator<V> find(K key, long fromMs, long toMs) {
            return store.fetch(key, fromMs, toMs);
        }
    }

    /**
     * The window store of one side of a stream-stream join, when it keeps each value with its timestamp and record
     * headers.
     */
    record WithHeaders<K, V>(TimestampedWindowStoreWithHeaders<K, V> store) implements KeptRecords<K, V> {
        @Override
        public void keep(K key, Record<?, ? extends @Nullable V> record) {
            store.put(
                    key,
                    ValueTimestampHeaders.<V>make(
                            record.value(), record.timestamp(), new RecordHeaders(record.headers())),
                    record.timestamp());
        }

        @Override
        public WindowStoreIterator<V> find(K key, long fromMs, long toMs) {
            return new MappedEntries.OfWindows<ValueTimestampHeaders<V>, V>(
                    store.fetch(key, fromMs, toMs), ValueTimestampHeaders::value);
        }
    }
}
