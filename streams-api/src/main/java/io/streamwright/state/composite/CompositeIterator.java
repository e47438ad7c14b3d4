package io.streamwright.state.composite;

import io.streamwright.KeyValue;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.WindowStoreIterator;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Concatenates iterators. All are opened up front, so they see the stores at about the same time. Not thread-safe. */
class CompositeIterator<K, V> implements KeyValueIterator<K, V> {
    private final List<? extends KeyValueIterator<K, V>> parts;
    private int next;

    private CompositeIterator(List<? extends KeyValueIterator<K, V>> parts) {
        this.parts = parts;
    }

    /**
     * Applies {@code query} to each store and returns the concatenation of the resulting iterators. If one fails to
     * open, closes those already opened.
     */
    static <S, K, V> KeyValueIterator<K, V> open(List<StorePart<S>> stores, Function<S, KeyValueIterator<K, V>> query) {
        return new CompositeIterator<>(ask(stores, query));
    }

    /**
     * Applies {@code query}, which fetches the windows of one key, to each store and returns the concatenation of the
     * resulting iterators. If one fails to open, closes those already opened.
     */
    static <S, V> WindowStoreIterator<V> openWindows(
            List<StorePart<S>> stores, Function<S, KeyValueIterator<Long, V>> query) {
        return new OfWindows<>(ask(stores, query));
    }

    private static <S, K, V> List<KeyValueIterator<K, V>> ask(
            List<StorePart<S>> stores, Function<S, KeyValueIterator<K, V>> query) {
        List<KeyValueIterator<K, V>> opened = new ArrayList<>(stores.size());
        try {
            stores.forEach(store -> opened.add(store.scan(query)));
            return opened;
        } catch (RuntimeException e) {
            closeAll(opened, e);
            throw e;
        }
    }

    /** Closes all iterators, and returns the first failure, which may be {@code earlier}, with the others suppressed. */
    private static @Nullable RuntimeException closeAll(
            List<? extends KeyValueIterator<?, ?>> opened, @Nullable RuntimeException earlier) {
        RuntimeException failure = earlier;
        for (KeyValueIterator<?, ?> part : opened) {
            try {
                part.close();
            } catch (RuntimeException e) {
                if (failure == null) {
                    failure = e;
                } else {
                    failure.addSuppressed(e);
                }
            }
        }
        return failure;
    }

    @Override
    public boolean hasNext() {
        while (next < parts.size()) {
            if (parts.get(next).hasNext()) {
                return true;
            }
            next++;
        }
        return false;
    }

    private KeyValueIterator<K, V> current() {
        if (!hasNext()) {
            throw new NoSuchElementException("no more entries");
        }
        return parts.get(next);
    }

    @Override
    public KeyValue<K, V> next() {
        return current().next();
    }

    @Override
    public K peekNextKey() {
        return current().peekNextKey();
    }

    @Override
    public void close() {
        RuntimeException failure = closeAll(parts, null);
        if (failure != null) {
            throw failure;
        }
    }

    private static final class OfWindows<V> extends CompositeIterator<Long, V> implements WindowStoreIterator<V> {
        OfWindows(List<KeyValueIterator<Long, V>> parts) {
            super(parts);
        }
    }
}
