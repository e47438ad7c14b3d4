package io.streamwright.state;

import io.streamwright.processor.StateStore;
import io.streamwright.state.composite.CompositeKeyValueStore;
import io.streamwright.state.composite.CompositeSessionStore;
import io.streamwright.state.composite.CompositeWindowStore;
import io.streamwright.state.composite.StorePart;

/** The built-in store types for interactive queries. */
public final class QueryableStoreTypes {

    /** Exists for compatibility with Kafka Streams; all methods are static. */
    public QueryableStoreTypes() {}

    /** Returns the type for querying key-value stores. Results omit any stored timestamps and headers. */
    public static <K, V> QueryableStoreType<ReadOnlyKeyValueStore<K, V>> keyValueStore() {
        return new KeyValueStoreType<>();
    }

    /** Returns the type for querying timestamped key-value stores. Results omit any stored headers. */
    public static <K, V> QueryableStoreType<ReadOnlyKeyValueStore<K, ValueAndTimestamp<V>>> timestampedKeyValueStore() {
        return new TimestampedKeyValueStoreType<>();
    }

    /** Returns the type for querying timestamped key-value stores with headers (KIP-1271). */
    public static <K, V>
            QueryableStoreType<ReadOnlyKeyValueStore<K, ValueTimestampHeaders<V>>>
                    timestampedKeyValueStoreWithHeaders() {
        return new TimestampedKeyValueStoreWithHeadersType<>();
    }

    /** Returns the type for querying window stores. Results omit any stored timestamps and headers. */
    public static <K, V> QueryableStoreType<ReadOnlyWindowStore<K, V>> windowStore() {
        return new WindowStoreType<>();
    }

    /** Returns the type for querying timestamped window stores. Results omit any stored headers. */
    public static <K, V> QueryableStoreType<ReadOnlyWindowStore<K, ValueAndTimestamp<V>>> timestampedWindowStore() {
        return new TimestampedWindowStoreType<>();
    }

    /** Returns the type for querying timestamped window stores with headers (KIP-1271). */
    public static <K, V>
            QueryableStoreType<ReadOnlyWindowStore<K, ValueTimestampHeaders<V>>> timestampedWindowStoreWithHeaders() {
        return new TimestampedWindowStoreWithHeadersType<>();
    }

    /** Returns the type for querying session stores. Results omit any stored headers. */
    public static <K, V> QueryableStoreType<ReadOnlySessionStore<K, V>> sessionStore() {
        return new SessionStoreType<>();
    }

    /** Returns the type for querying session stores with headers (KIP-1271). */
    public static <K, V>
            QueryableStoreType<ReadOnlySessionStore<K, AggregationWithHeaders<V>>> sessionStoreWithHeaders() {
        return new SessionStoreWithHeadersType<>();
    }

    /**
     * The base class of the built-in queryable store types, which accepts any store that implements a given interface.
     */
    abstract static class Matcher<T> implements QueryableStoreType<T> {

        private final Class<?> accepted;

        Matcher(Class<?> accepted) {
            this.accepted = accepted;
        }

        @Override
        public boolean accepts(StateStore stateStore) {
            return accepted.isInstance(stateStore);
        }

        @Override
        public String toString() {
            return accepted.getSimpleName();
        }
    }

    /** The queryable type of key-value stores. */
    public static class KeyValueStoreType<K, V> extends Matcher<ReadOnlyKeyValueStore<K, V>> {

        KeyValueStoreType() {
            super(ReadOnlyKeyValueStore.class);
        }

        @Override
        public ReadOnlyKeyValueStore<K, V> create(StateStoreProvider storeProvider, String storeName) {
            return new CompositeKeyValueStore<>(() -> StorePart.of(storeProvider.stores(storeName, this)));
        }
    }

    /** The queryable type of timestamped key-value stores. */
    public static class TimestampedKeyValueStoreType<K, V>
            extends Matcher<ReadOnlyKeyValueStore<K, ValueAndTimestamp<V>>> {

        TimestampedKeyValueStoreType() {
            super(TimestampedKeyValueStore.class);
        }

        @Override
        public boolean accepts(StateStore stateStore) {
            return super.accepts(stateStore) || stateStore instanceof TimestampedKeyValueStoreWithHeaders<?, ?>;
        }

        @Override
        public ReadOnlyKeyValueStore<K, ValueAndTimestamp<V>> create(
                StateStoreProvider storeProvider, String storeName) {
            return new CompositeKeyValueStore<>(() -> StorePart.of(storeProvider.stores(storeName, this)));
        }
    }

    /** The queryable type of session stores. */
    public static class SessionStoreType<K, V> extends Matcher<ReadOnlySessionStore<K, V>> {

        SessionStoreType() {
            super(ReadOnlySessionStore.class);
        }

        @Override
        public ReadOnlySessionStore<K, V> create(StateStoreProvider storeProvider, String storeName) {
            return new CompositeSessionStore<>(() -> StorePart.of(storeProvider.stores(storeName, this)));
        }
    }

    /** The queryable type of window stores. */
    public static class WindowStoreType<K, V> extends Matcher<ReadOnlyWindowStore<K, V>> {

        WindowStoreType() {
            super(ReadOnlyWindowStore.class);
        }

        @Override
        public ReadOnlyWindowStore<K, V> create(StateStoreProvider storeProvider, String storeName) {
            return new CompositeWindowStore<>(() -> StorePart.of(storeProvider.stores(storeName, this)));
        }
    }

    /** The queryable type of timestamped window stores. */
    public static class TimestampedWindowStoreType<K, V> extends Matcher<ReadOnlyWindowStore<K, ValueAndTimestamp<V>>> {

        TimestampedWindowStoreType() {
            super(TimestampedWindowStore.class);
        }

        @Override
        public boolean accepts(StateStore stateStore) {
            return super.accepts(stateStore) || stateStore instanceof TimestampedWindowStoreWithHeaders<?, ?>;
        }

        @Override
        public ReadOnlyWindowStore<K, ValueAndTimestamp<V>> create(StateStoreProvider storeProvider, String storeName) {
            return new CompositeWindowStore<>(() -> StorePart.of(storeProvider.stores(storeName, this)));
        }
    }

    /** The queryable type of timestamped key-value stores with headers. */
    public static class TimestampedKeyValueStoreWithHeadersType<K, V>
            extends Matcher<ReadOnlyKeyValueStore<K, ValueTimestampHeaders<V>>> {

        TimestampedKeyValueStoreWithHeadersType() {
            super(TimestampedKeyValueStoreWithHeaders.class);
        }

        @Override
        public ReadOnlyKeyValueStore<K, ValueTimestampHeaders<V>> create(
                StateStoreProvider storeProvider, String storeName) {
            return new CompositeKeyValueStore<>(() -> StorePart.of(storeProvider.stores(storeName, this)));
        }
    }

    /** The queryable type of timestamped window stores with headers. */
    public static class TimestampedWindowStoreWithHeadersType<K, V>
            extends Matcher<ReadOnlyWindowStore<K, ValueTimestampHeaders<V>>> {

        TimestampedWindowStoreWithHeadersType() {
            super(TimestampedWindowStoreWithHeaders.class);
        }

        @Override
        public ReadOnlyWindowStore<K, ValueTimestampHeaders<V>> create(
                StateStoreProvider storeProvider, String storeName) {
            return new CompositeWindowStore<>(() -> StorePart.of(storeProvider.stores(storeName, this)));
        }
    }

    /** The queryable type of session stores with headers. */
    public static class SessionStoreWithHeadersType<K, V>
            extends Matcher<ReadOnlySessionStore<K, AggregationWithHeaders<V>>> {

        SessionStoreWithHeadersType() {
            super(SessionStoreWithHeaders.class);
        }

        @Override
        public ReadOnlySessionStore<K, AggregationWithHeaders<V>> create(
                StateStoreProvider storeProvider, String storeName) {
            return new CompositeSessionStore<>(() -> StorePart.of(storeProvider.stores(storeName, this)));
        }
    }
}
