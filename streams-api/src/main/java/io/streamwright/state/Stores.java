package io.streamwright.state;

import io.streamwright.DslStoreFormat;
import io.streamwright.state.spec.BuiltInHeadersStore;
import io.streamwright.state.spec.BuiltInKeyValueStore;
import io.streamwright.state.spec.BuiltInLruStore;
import io.streamwright.state.spec.BuiltInSessionStore;
import io.streamwright.state.spec.BuiltInVersionedStore;
import io.streamwright.state.spec.BuiltInWindowStore;
import io.streamwright.state.spec.KeyValueStoreSpec;
import io.streamwright.state.spec.SessionStoreSpec;
import io.streamwright.state.spec.StoreLocation;
import io.streamwright.state.spec.StoreProvider;
import io.streamwright.state.spec.StoreSpecBuilder;
import io.streamwright.state.spec.VersionedStoreSpec;
import io.streamwright.state.spec.WindowStoreSpec;
import java.time.Duration;
import java.util.Objects;
import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/**
 * Factory methods for store suppliers and store builders.
 *
 * <pre>{@code
 * StoreBuilder<KeyValueStore<String, Long>> counts =
 *         Stores.keyValueStoreBuilder(Stores.persistentKeyValueStore("counts"), Serdes.String(), Serdes.Long());
 * }</pre>
 */
public final class Stores {

    /** Exists for compatibility with Kafka Streams; all methods are static. */
    public Stores() {}

    /** Returns a supplier of persistent key-value stores. */
    public static KeyValueBytesStoreSupplier persistentKeyValueStore(String name) {
        return new BuiltInKeyValueStore(named(name), StoreLocation.PERSISTENT, false, DslStoreFormat.PLAIN);
    }

    /** Returns a supplier of persistent key-value stores for {@link #timestampedKeyValueStoreBuilder}. */
    public static KeyValueBytesStoreSupplier persistentTimestampedKeyValueStore(String name) {
        return new BuiltInKeyValueStore(named(name), StoreLocation.PERSISTENT, false, DslStoreFormat.TIMESTAMPED);
    }

    /**
     * Returns a supplier of persistent key-value stores with headers (KIP-1271), for {@link
     * #timestampedKeyValueStoreWithHeadersBuilder} and for tables.
     */
    public static KeyValueBytesStoreSupplier persistentTimestampedKeyValueStoreWithHeaders(String name) {
        return new BuiltInHeadersStore.KeyValue(new BuiltInKeyValueStore(named(name), StoreLocation.PERSISTENT));
    }

    /** Returns a supplier of in-memory key-value stores. */
    public static KeyValueBytesStoreSupplier inMemoryKeyValueStore(String name) {
        return new BuiltInKeyValueStore(named(name), StoreLocation.IN_MEMORY);
    }

    /**
     * Returns a supplier of in-memory stores that evict the least recently used entry when they exceed their capacity.
     * An eviction writes a tombstone to the changelog in the same transaction.
     *
     * <p>Writes and key lookups count as use; range scans and interactive queries do not. An abort rolls back the
     * access order, and a restored store knows only the write order. Caching does not affect the capacity: unlike in
     * Kafka Streams, there is no cache in front of the store.
     *
     * @param maxCacheSize the maximum number of entries per task
     * @throws IllegalArgumentException if {@code maxCacheSize} is negative
     */
    public static KeyValueBytesStoreSupplier lruMap(String name, int maxCacheSize) {
        return new BuiltInLruStore(named(name), maxCacheSize);
    }

    /**
     * Returns a key-value store builder with logging enabled and caching disabled. A null serde selects the configured
     * default.
     */
    public static <K, V> StoreBuilder<KeyValueStore<K, V>> keyValueStoreBuilder(
            KeyValueBytesStoreSupplier supplier, @Nullable Serde<K> keySerde, @Nullable Serde<V> valueSerde) {
        return new StoreSpecBuilder<KeyValueStoreSpec<K, V>, KeyValueStore<K, V>>(
                KeyValueStoreSpec.of(given(supplier), keySerde, valueSerde, DslStoreFormat.PLAIN),
                spec -> StoreProvider.installed().keyValueStore(spec));
    }

    /**
     * Returns a timestamped key-value store builder with logging enabled and caching disabled. A null serde selects the
     * configured default.
     *
     * @param valueSerde the serde of the value without its timestamp
     */
    public static <K, V> StoreBuilder<TimestampedKeyValueStore<K, V>> timestampedKeyValueStoreBuilder(
            KeyValueBytesStoreSupplier supplier, @Nullable Serde<K> keySerde, @Nullable Serde<V> valueSerde) {
        return new StoreSpecBuilder<KeyValueStoreSpec<K, V>, TimestampedKeyValueStore<K, V>>(
                KeyValueStoreSpec.of(given(supplier), keySerde, valueSerde, DslStoreFormat.TIMESTAMPED),
                spec -> StoreProvider.installed().timestampedKeyValueStore(spec));
    }

    /**
     * Returns a builder of timestamped key-value stores with headers (KIP-1271), with logging enabled and caching
     * disabled. A null serde selects the configured default.
     *
     * @param supplier the underlying store's supplier; it need not be a {@code WithHeaders} variant
     * @param valueSerde the serde of the value alone; it receives the headers, and any that it adds are stored
     */
    public static <K, V>
            StoreBuilder<TimestampedKeyValueStoreWithHeaders<K, V>> timestampedKeyValueStoreWithHeadersBuilder(
                    KeyValueBytesStoreSupplier supplier, @Nullable Serde<K> keySerde, @Nullable Serde<V> valueSerde) {
        return new StoreSpecBuilder<KeyValueStoreSpec<K, V>, TimestampedKeyValueStoreWithHeaders<K, V>>(
                KeyValueStoreSpec.of(given(supplier), keySerde, valueSerde, DslStoreFormat.HEADERS),
                spec -> StoreProvider.installed().timestampedKeyValueStoreWithHeaders(spec));
    }

    /**
     * Returns a supplier of persistent window stores.
     *
     * @param retentionPeriod how long a window is kept after its start, in stream time
     * @param retainDuplicates whether a key can have multiple values in one window
     * @throws IllegalArgumentException if a duration is negative or the retention is shorter than the window size
     */
    public static WindowBytesStoreSupplier persistentWindowStore(
            String name, Duration retentionPeriod, Duration windowSize, boolean retainDuplicates)
            throws IllegalArgumentException {
        return windows(name, StoreLocation.PERSISTENT, retentionPeriod, windowSize, retainDuplicates)
                .meantFor(DslStoreFormat.PLAIN);
    }

    /**
     * Returns a supplier of persistent window stores for {@link #timestampedWindowStoreBuilder}.
     *
     * @param retentionPeriod how long a window is kept after its start, in stream time
     * @param retainDuplicates whether a key can have multiple values in one window
     * @throws IllegalArgumentException if a duration is negative or the retention is shorter than the window size
     */
    public static WindowBytesStoreSupplier persistentTimestampedWindowStore(
            String name, Duration retentionPeriod, Duration windowSize, boolean retainDuplicates)
            throws IllegalArgumentException {
        return windows(name, StoreLocation.PERSISTENT, retentionPeriod, windowSize, retainDuplicates)
                .meantFor(DslStoreFormat.TIMESTAMPED);
    }

    /**
     * Returns a supplier of persistent window stores with headers (KIP-1271), for {@link
     * #timestampedWindowStoreWithHeadersBuilder} and for windowed tables.
     *
     * @param retentionPeriod how long a window is kept after its start, in stream time
     * @param retainDuplicates whether a key can have multiple values in one window
     * @throws IllegalArgumentException if a duration is negative or the retention is shorter than the window size
     */
    public static WindowBytesStoreSupplier persistentTimestampedWindowStoreWithHeaders(
            String name, Duration retentionPeriod, Duration windowSize, boolean retainDuplicates)
            throws IllegalArgumentException {
        return new BuiltInHeadersStore.Window(
                windows(name, StoreLocation.PERSISTENT, retentionPeriod, windowSize, retainDuplicates));
    }

    /**
     * Returns a supplier of in-memory window stores.
     *
     * @param retentionPeriod how long a window is kept after its start, in stream time
     * @param retainDuplicates whether a key can have multiple values in one window
     * @throws IllegalArgumentException if a duration is negative or the retention is shorter than the window size
     */
    public static WindowBytesStoreSupplier inMemoryWindowStore(
            String name, Duration retentionPeriod, Duration windowSize, boolean retainDuplicates)
            throws IllegalArgumentException {
        return windows(name, StoreLocation.IN_MEMORY, retentionPeriod, windowSize, retainDuplicates);
    }

    private static BuiltInWindowStore windows(
            String name, StoreLocation location, Duration retention, Duration size, boolean retainDuplicates) {
        return new BuiltInWindowStore(
                named(name),
                location,
                StoreTimes.ms(retention, "retentionPeriod"),
                StoreTimes.ms(size, "windowSize"),
                retainDuplicates,
                false);
    }

    /**
     * Returns a window store builder with logging enabled and caching disabled. A null serde selects the configured
     * default.
     */
    public static <K, V> StoreBuilder<WindowStore<K, V>> windowStoreBuilder(
            WindowBytesStoreSupplier supplier, @Nullable Serde<K> keySerde, @Nullable Serde<V> valueSerde) {
        return new StoreSpecBuilder<WindowStoreSpec<K, V>, WindowStore<K, V>>(
                WindowStoreSpec.of(given(supplier), keySerde, valueSerde, DslStoreFormat.PLAIN),
                spec -> StoreProvider.installed().windowStore(spec));
    }

    /**
     * Returns a timestamped window store builder with logging enabled and caching disabled. A null serde selects the
     * configured default.
     *
     * @param valueSerde the serde of the value without its timestamp
     */
    public static <K, V> StoreBuilder<TimestampedWindowStore<K, V>> timestampedWindowStoreBuilder(
            WindowBytesStoreSupplier supplier, @Nullable Serde<K> keySerde, @Nullable Serde<V> valueSerde) {
        return new StoreSpecBuilder<WindowStoreSpec<K, V>, TimestampedWindowStore<K, V>>(
                WindowStoreSpec.of(given(supplier), keySerde, valueSerde, DslStoreFormat.TIMESTAMPED),
                spec -> StoreProvider.installed().timestampedWindowStore(spec));
    }

    /**
     * Returns a builder of timestamped window stores with headers (KIP-1271), with logging enabled and caching
     * disabled. A null serde selects the configured default.
     *
     * @param supplier the underlying store's supplier; it need not be a {@code WithHeaders} variant
     * @param valueSerde the serde of the value alone; it receives the headers, and any that it adds are stored
     */
    public static <K, V> StoreBuilder<TimestampedWindowStoreWithHeaders<K, V>> timestampedWindowStoreWithHeadersBuilder(
            WindowBytesStoreSupplier supplier, @Nullable Serde<K> keySerde, @Nullable Serde<V> valueSerde) {
        return new StoreSpecBuilder<WindowStoreSpec<K, V>, TimestampedWindowStoreWithHeaders<K, V>>(
                WindowStoreSpec.of(given(supplier), keySerde, valueSerde, DslStoreFormat.HEADERS),
                spec -> StoreProvider.installed().timestampedWindowStoreWithHeaders(spec));
    }

    /**
     * Returns a supplier of session stores on disk.
     *
     * @param name the store's name
     * @param retentionPeriod how long a session is kept after its end, in stream time
     * @throws IllegalArgumentException if the period is negative
     */
    public static SessionBytesStoreSupplier persistentSessionStore(String name, Duration retentionPeriod) {
        return sessions(name, StoreLocation.PERSISTENT, retentionPeriod).meantFor(DslStoreFormat.PLAIN);
    }

    /**
     * Returns a supplier of session stores on disk that keep headers (KIP-1271), for {@link #sessionStoreWithHeadersBuilder} and for
     * tables of sessions.
     *
     * @param name the store's name
     * @param retentionPeriod how long a session is kept after its end, in stream time
     * @throws IllegalArgumentException if the period is negative
     */
    public static SessionBytesStoreSupplier persistentSessionStoreWithHeaders(String name, Duration retentionPeriod) {
        return new BuiltInHeadersStore.Session(sessions(name, StoreLocation.PERSISTENT, retentionPeriod));
    }

    /**
     * Returns a supplier of session stores in memory.
     *
     * @param name the store's name
     * @param retentionPeriod how long a session is kept after its end, in stream time
     * @throws IllegalArgumentException if the period is negative
     */
    public static SessionBytesStoreSupplier inMemorySessionStore(String name, Duration retentionPeriod) {
        return sessions(name, StoreLocation.IN_MEMORY, retentionPeriod);
    }

    private static BuiltInSessionStore sessions(String name, StoreLocation location, Duration retention) {
        return new BuiltInSessionStore(named(name), location, StoreTimes.ms(retention, "retentionPeriod"), false);
    }

    /**
     * Returns a session store builder with logging enabled and caching disabled. A null serde selects the configured
     * default.
     */
    public static <K, V> StoreBuilder<SessionStore<K, V>> sessionStoreBuilder(
            SessionBytesStoreSupplier supplier, @Nullable Serde<K> keySerde, @Nullable Serde<V> valueSerde) {
        return new StoreSpecBuilder<SessionStoreSpec<K, V>, SessionStore<K, V>>(
                SessionStoreSpec.of(given(supplier), keySerde, valueSerde, DslStoreFormat.PLAIN),
                spec -> StoreProvider.installed().sessionStore(spec));
    }

    /**
     * Returns a builder of session stores with headers (KIP-1271), with logging enabled and caching disabled. A null
     * serde selects the configured default.
     *
     * @param supplier the underlying store's supplier; it need not be a {@code WithHeaders} variant
     * @param valueSerde the serde of the value alone; it receives the headers, and any that it adds are stored
     */
    public static <K, V> StoreBuilder<SessionStoreWithHeaders<K, V>> sessionStoreWithHeadersBuilder(
            SessionBytesStoreSupplier supplier, @Nullable Serde<K> keySerde, @Nullable Serde<V> valueSerde) {
        return new StoreSpecBuilder<SessionStoreSpec<K, V>, SessionStoreWithHeaders<K, V>>(
                SessionStoreSpec.of(given(supplier), keySerde, valueSerde, DslStoreFormat.HEADERS),
                spec -> StoreProvider.installed().sessionStoreWithHeaders(spec));
    }

    /**
     * Returns a supplier of versioned stores on disk (KIP-889).
     *
     * @param name the store's name
     * @param historyRetention how long older versions are kept, in stream time
     * @throws IllegalArgumentException if it is negative or too long for milliseconds
     */
    public static VersionedBytesStoreSupplier persistentVersionedKeyValueStore(String name, Duration historyRetention) {
        return BuiltInVersionedStore.of(
                named(name), StoreLocation.PERSISTENT, StoreTimes.ms(historyRetention, "historyRetention"));
    }

    /**
     * Returns a supplier of persistent versioned stores (KIP-889).
     *
     * @param historyRetention how long older versions are kept, in stream time
     * @param segmentInterval the granularity with which expired versions are removed, in stream time
     * @throws IllegalArgumentException if the retention is negative, the interval is not positive, or either overflows
     *     a {@code long} in milliseconds
     */
    public static VersionedBytesStoreSupplier persistentVersionedKeyValueStore(
            String name, Duration historyRetention, Duration segmentInterval) {
        return new BuiltInVersionedStore(
                named(name),
                StoreLocation.PERSISTENT,
                StoreTimes.ms(historyRetention, "historyRetention"),
                StoreTimes.ms(segmentInterval, "segmentInterval"));
    }

    /**
     * Returns a supplier of versioned stores in memory.
     *
     * @param name the store's name
     * @param historyRetention how long older versions are kept, in stream time
     * @throws IllegalArgumentException if it is negative or too long for milliseconds
     */
    public static VersionedBytesStoreSupplier inMemoryVersionedKeyValueStore(String name, Duration historyRetention) {
        return BuiltInVersionedStore.of(
                named(name), StoreLocation.IN_MEMORY, StoreTimes.ms(historyRetention, "historyRetention"));
    }

    /**
     * Returns a versioned store builder (KIP-889) with logging enabled. Caching cannot be enabled. A null serde selects
     * the configured default.
     */
    public static <K, V> StoreBuilder<VersionedKeyValueStore<K, V>> versionedKeyValueStoreBuilder(
            VersionedBytesStoreSupplier supplier, @Nullable Serde<K> keySerde, @Nullable Serde<V> valueSerde) {
        return new StoreSpecBuilder<VersionedStoreSpec<K, V>, VersionedKeyValueStore<K, V>>(
                VersionedStoreSpec.of(given(supplier), keySerde, valueSerde),
                spec -> StoreProvider.installed().versionedStore(spec));
    }

    // User code may be compiled without null checking.
    private static String named(String name) {
        return Objects.requireNonNull(name, "name of a store must not be null");
    }

    private static <S extends StoreSupplier<?>> S given(S supplier) {
        return Objects.requireNonNull(supplier, "supplier of a store must not be null: take one from Stores");
    }
}
