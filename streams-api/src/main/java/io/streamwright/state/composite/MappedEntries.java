package io.streamwright.state.composite;

import io.streamwright.KeyValue;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.WindowStoreIterator;
import org.jspecify.annotations.Nullable;

/**
 * An iterator that converts the values of another iterator.
 *
 * <p>Owner: the thread that opened it.
 *
 * @param <S> the stored value type
 * @param <V> the returned value type
 */
public class MappedEntries<K, S, V> implements KeyValueIterator<K, V> {
    private final KeyValueIterator<K, S> stored;
    private final Showing<S, V> shown;

    /**
     * Creates an iterator that converts each value of {@code stored} with {@code shown}. Closing it closes {@code
     * stored}.
     */
    public MappedEntries(KeyValueIterator<K, S> stored, Showing<S, V> shown) {
        this.stored = stored;
        this.shown = shown;
    }

    @Override
    public boolean hasNext() {
        return stored.hasNext();
    }

    @Override
    @SuppressWarnings("NullAway") // As in the store, the value is null if the deserializer returns null.
    public KeyValue<K, V> next() {
        KeyValue<K, S> entry = stored.next();
        return KeyValue.pair(entry.key, entry.value == null ? null : shown.show(entry.value));
    }

    @Override
    public K peekNextKey() {
        return stored.peekNextKey();
    }

    @Override
    public void close() {
        stored.close();
    }

    /** A {@code WindowStoreIterator} over the windows of one key that converts the values of another. */
    public static final class OfWindows<S, V> extends MappedEntries<Long, S, V> implements WindowStoreIterator<V> {
        public OfWindows(WindowStoreIterator<S> stored, Showing<S, V> shown) {
            super(stored, shown);
        }
    }

    /** Converts a stored value to the returned type. Must be thread-safe. */
    @FunctionalInterface
    public interface Showing<S, V> {
        /** Returns the converted value, which may be null. */
        @Nullable
        V show(S stored);
    }
}
