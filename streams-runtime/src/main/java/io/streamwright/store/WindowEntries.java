package io.streamwright.store;

import io.streamwright.KeyValue;
import io.streamwright.errors.InvalidStateStoreException;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.WindowStoreIterator;
import io.streamwright.store.view.StoreIterator;
import io.streamwright.topology.HeldResult;
import io.streamwright.topology.Unread;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over several key ranges of a window store in turn, skipping entries that fail a filter.
 *
 * <p>Confined to the task's thread.
 *
 * @param <K> the key type, decoded from the stored key and any headers in the stored value
 */
class WindowEntries<K, S> implements KeyValueIterator<K, S> {
    private final String store;
    private final List<StoreIterator> ranges;
    private final Predicate<Bytes> inside;
    private final BiFunction<Bytes, byte[], K> keys;
    private final Function<byte[], @Nullable S> values;
    private int range;
    private boolean closed;

    WindowEntries(
            String store,
            List<StoreIterator> ranges,
            Predicate<Bytes> inside,
            BiFunction<Bytes, byte[], K> keys,
            Function<byte[], @Nullable S> values) {
        this.store = store;
        this.ranges = ranges;
        this.inside = inside;
        this.keys = keys;
        this.values = values;
        findNext();
    }

    private void findNext() {
        while (range < ranges.size()) {
            StoreIterator current = ranges.get(range);
            while (current.isValid()) {
                if (inside.test(current.key())) {
                    return;
                }
                current.advance();
            }
            range++;
        }
    }

    @Override
    public boolean hasNext() {
        // the store closes all of them when its task is closed
        if (closed || (!ranges.isEmpty() && ranges.getFirst().isClosed())) {
            throw new InvalidStateStoreException("an iterator of store " + store + " was used after it was closed");
        }
        return range < ranges.size();
    }

    @Override
    public K peekNextKey() {
        StoreIterator current = current();
        return keys.apply(current.key(), current.value());
    }

    private StoreIterator current() {
        if (!hasNext()) {
            throw new NoSuchElementException("no more windows in this range of store " + store);
        }
        return ranges.get(range);
    }

    @Override
    @SuppressWarnings("NullAway") // As in fetch, the value is null if the deserializer returns null.
    public KeyValue<K, S> next() {
        StoreIterator current = current();
        Bytes key = current.key();
        byte[] value = current.value();
        // Advance first, so that the caller can continue after a row that fails to deserialize.
        current.advance();
        findNext();
        return KeyValue.pair(keys.apply(key, value), values.apply(value));
    }

    /** As {@link #next}, without deserializing. {@code describe} gets the stored key and value. */
    @SuppressWarnings("NullAway") // as in next
    Unread<KeyValue<K, S>> nextUnread(BiFunction<Bytes, byte[], HeldResult> describe) {
        StoreIterator current = current();
        Bytes key = current.key();
        byte[] value = current.value();
        current.advance();
        findNext();
        return new Unread<>(
                () -> describe.apply(key, value), () -> KeyValue.pair(keys.apply(key, value), values.apply(value)));
    }

    @Override
    public void close() {
        closed = true;
        ranges.forEach(StoreIterator::close);
    }

    /** Iterates over the windows of one key. */
    static final class OfKey<S> extends WindowEntries<Long, S> implements WindowStoreIterator<S> {
        OfKey(
                String store,
                List<StoreIterator> ranges,
                Predicate<Bytes> inside,
                BiFunction<Bytes, byte[], Long> keys,
                Function<byte[], @Nullable S> values) {
            super(store, ranges, inside, keys, values);
        }
    }
}
