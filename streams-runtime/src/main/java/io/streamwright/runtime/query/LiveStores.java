package io.streamwright.runtime.query;

import io.streamwright.StoreQueryParameters;
import io.streamwright.errors.InvalidStateStoreException;
import io.streamwright.processor.StateStore;
import io.streamwright.state.QueryableStoreType;
import io.streamwright.state.QueryableStoreTypes;
import io.streamwright.state.ReadOnlyKeyValueStore;
import io.streamwright.state.ReadOnlySessionStore;
import io.streamwright.state.ReadOnlyWindowStore;
import io.streamwright.state.SpecifiedStoreBuilder;
import io.streamwright.state.StateStoreProvider;
import io.streamwright.state.StoreBuilder;
import io.streamwright.store.query.MappedEntries;
import io.streamwright.store.query.ShownValues;
import java.util.List;

/** Provides the local partitions of a store, resolving them again for each read. */
final class LiveStores implements StateStoreProvider {
    private final StoreQueries queries;
    private final StoreQueryParameters<?> wanted;

    LiveStores(StoreQueries queries, StoreQueryParameters<?> wanted) {
        this.queries = queries;
        this.wanted = wanted;
    }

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
                .map(view -> new StoreHandle(view, storeName, wanted.staleStoresEnabled()))
                .map(handle -> isCustom ? handle.<T, T>ask(store -> store) : (T) live(handle, example, mapper))
                .toList();
    }

    private static Object live(StoreHandle handle, StateStore example, MappedEntries.Showing<Object, Object> mapper) {
        if (example instanceof ReadOnlyKeyValueStore<?, ?>) {
            return new LiveKeyValueStore<Object, Object, Object>(handle, mapper);
        }
        if (example instanceof ReadOnlyWindowStore<?, ?>) {
            return new LiveWindowStore<Object, Object, Object>(handle, mapper);
        }
        if (example instanceof ReadOnlySessionStore<?, ?>) {
            return new LiveSessionStore<Object, Object, Object>(handle, mapper);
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
}
