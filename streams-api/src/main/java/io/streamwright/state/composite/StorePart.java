package io.streamwright.state.composite;

import io.streamwright.state.KeyValueIterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One partition of a store, which runs the reads of a composite store.
 *
 * @param <S> the store's interface
 */
public interface StorePart<S> {
    /** Runs a read that returns one value, or null if there is none. */
    <V> @Nullable V lookUp(Function<S, @Nullable V> read);

    /** Runs a read that opens an iterator. */
    <K, V> KeyValueIterator<K, V> scan(Function<S, KeyValueIterator<K, V>> read);

    /** Returns parts that read the given stores directly. */
    static <S> List<StorePart<S>> of(List<S> stores) {
        return stores.stream().<StorePart<S>>map(Direct::new).toList();
    }

    /** Returns the first value that a part has for a key, or null. */
    static <S, V> @Nullable V first(Supplier<List<StorePart<S>>> parts, Object key, Function<S, @Nullable V> read) {
        Objects.requireNonNull(key, "key cannot be null");
        for (StorePart<S> part : parts.get()) {
            V value = part.<V>lookUp(read);
            if (value != null) {
                return value;
            }
        }
        return null;
    }

    /** A part whose store needs no preparation for a read. */
    record Direct<S>(S store) implements StorePart<S> {
        @Override
        public <V> @Nullable V lookUp(Function<S, @Nullable V> read) {
            return read.apply(store);
        }

        @Override
        public <K, V> KeyValueIterator<K, V> scan(Function<S, KeyValueIterator<K, V>> read) {
            return read.apply(store);
        }
    }
}
