package io.streamwright.runtime.query;

import io.streamwright.StoreQueryParameters;
import io.streamwright.errors.InvalidStateStoreException;
import io.streamwright.processor.StateStore;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.QueryableStoreType;
import io.streamwright.state.QueryableStoreTypes;
import io.streamwright.state.ReadOnlyKeyValueStore;
import io.streamwright.state.ReadOnlySessionStore;
import io.streamwright.state.ReadOnlyWindowStore;
import io.streamwright.state.StateStoreProvider;
import io.streamwright.state.StoreBuilder;
import io.streamwright.state.composite.CompositeKeyValueStore;
import io.streamwright.state.composite.CompositeSessionStore;
import io.streamwright.state.composite.CompositeWindowStore;
import io.streamwright.state.composite.MappedEntries;
import io.streamwright.state.composite.StorePart;
import io.streamwright.state.spec.SpecifiedStoreBuilder;
import io.streamwright.store.query.ShownValues;
import io.streamwright.store.view.TaskView;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Provides the local partitions of a store, resolving them again for each read. */
record LiveStores(StoreQueries queries, StoreQueryParameters<?> wanted) implements StateStoreProvider {
    @Override
    @SuppressWarnings("unchecked") // The type accepted this store, so the view implements T.
    public <T> List<T> stores(String storeName, QueryableStoreType<T> type) {
        StateStore example = queries.exampleOfType(storeName, type);
        StoreBuilder<?> builder = queries.required(storeName).builder();
        MappedEntries.Showing<Object, Object> mapper = mapperFor(
                type,
                builder instanceof SpecifiedStoreBuilder<?> builtIn
                        ? ShownValues.of(builtIn.spec()).throughCache()
                        : ShownValues.WHOLE);
        // A custom type expects the custom store itself.
        boolean isCustom = !(builder instanceof SpecifiedStoreBuilder)
                && type.getClass().getNestHost() != QueryableStoreTypes.class;
        return queries.views(storeName, wanted.partition(), wanted.staleStoresEnabled()).stream()
                .map(view -> new LivePart<T>(view, storeName, wanted.staleStoresEnabled(), mapper))
                .map(part -> isCustom ? part.<T>ask(store -> store) : (T) live(part, example))
                .toList();
    }

    private static Object live(LivePart<?> part, StateStore example) {
        if (example instanceof ReadOnlyKeyValueStore<?, ?>) {
            return new CompositeKeyValueStore<Object, Object>(part::alone);
        }
        if (example instanceof ReadOnlyWindowStore<?, ?>) {
            return new CompositeWindowStore<Object, Object>(part::alone);
        }
        if (example instanceof ReadOnlySessionStore<?, ?>) {
            return new CompositeSessionStore<Object, Object>(part::alone);
        }
        throw new InvalidStateStoreException("store " + example.name() + " is a "
                + example.getClass().getSimpleName() + ", which can only be read with StreamsApp.query");
    }

    /** Returns a conversion that strips the timestamps or headers that the requested store type omits. */
    private static MappedEntries.Showing<Object, Object> mapperFor(QueryableStoreType<?> type, ShownValues shown) {
        if (type instanceof QueryableStoreTypes.KeyValueStoreType<?, ?>
                || type instanceof QueryableStoreTypes.WindowStoreType<?, ?>
                || type instanceof QueryableStoreTypes.SessionStoreType<?, ?>) {
            return ShownValues::bare;
        }
        if (type instanceof QueryableStoreTypes.TimestampedKeyValueStoreType<?, ?>
                || type instanceof QueryableStoreTypes.TimestampedWindowStoreType<?, ?>) {
            return shown::timestamped;
        }
        return shown::asStored;
    }

    /**
     * One task's partition of a store, in which each read sees the latest commit.
     *
     * @param stale whether reads are allowed during a restore
     * @param mapper converts stored values to those of the requested store type
     */
    @SuppressWarnings("unchecked") // The caller knows the store's kind, and the type of its values.
    private record LivePart<S>(TaskView view, String store, boolean stale, MappedEntries.Showing<Object, Object> mapper)
            implements StorePart<S> {
        <T> List<StorePart<T>> alone() {
            return List.of((StorePart<T>) this);
        }

        @Override
        @SuppressWarnings("NullAway") // the function may return null, which is not seen in the interface's class file
        public <V> @Nullable V lookUp(Function<S, @Nullable V> read) {
            V stored = this.<@Nullable V>ask(read);
            return stored == null ? null : (V) mapper.show(stored);
        }

        @Override
        public <K, V> KeyValueIterator<K, V> scan(Function<S, KeyValueIterator<K, V>> read) {
            return new MappedEntries<K, V, V>(this.<KeyValueIterator<K, V>>ask(read), value -> (V) mapper.show(value));
        }

        <R extends @Nullable Object> R ask(Function<S, R> read) {
            return view.<R>ask(store, stale, opened -> read.apply((S) opened)).value();
        }
    }
}
