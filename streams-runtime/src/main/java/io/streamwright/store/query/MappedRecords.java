package io.streamwright.store.query;

import io.streamwright.KeyValue;
import io.streamwright.processor.api.ReadOnlyRecord;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.ReadOnlyRecordIterator;
import java.util.function.BiFunction;

/**
 * An iterator that converts store entries to records.
 *
 * <p>Owner: the querying thread.
 *
 * @param <S> the stored value type
 * @param <V> the record value type
 */
final class MappedRecords<K, S, V> implements ReadOnlyRecordIterator<K, V> {
    private final KeyValueIterator<K, S> stored;
    private final BiFunction<K, S, ReadOnlyRecord<K, V>> shown;

    /**
     * Creates an iterator that converts each entry of {@code stored} to a record with {@code shown}. Closing it closes
     * {@code stored}.
     */
    MappedRecords(KeyValueIterator<K, S> stored, BiFunction<K, S, ReadOnlyRecord<K, V>> shown) {
        this.stored = stored;
        this.shown = shown;
    }

    @Override
    public boolean hasNext() {
        return stored.hasNext();
    }

    @Override
    public ReadOnlyRecord<K, V> next() {
        KeyValue<K, S> entry = stored.next();
        return shown.apply(entry.key, entry.value);
    }

    @Override
    public void close() {
        stored.close();
    }
}
