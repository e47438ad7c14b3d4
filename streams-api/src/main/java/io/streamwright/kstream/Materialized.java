package io.streamwright.kstream;

import static java.util.Objects.requireNonNull;

import io.streamwright.processor.StateStore;
import io.streamwright.state.BuiltInDslStoreSuppliers;
import io.streamwright.state.DslKeyValueParams;
import io.streamwright.state.DslSessionParams;
import io.streamwright.state.DslStoreSuppliers;
import io.streamwright.state.DslWindowParams;
import io.streamwright.state.KeyValueBytesStoreSupplier;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.SessionBytesStoreSupplier;
import io.streamwright.state.SessionStore;
import io.streamwright.state.StoreSupplier;
import io.streamwright.state.WindowBytesStoreSupplier;
import io.streamwright.state.WindowStore;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Configures the state store of a table. Change logging and caching are enabled by default. The table copies the
 * options when it receives them.
 *
 * <p>A table whose store is named, here or by its supplier, is always materialized and can be queried by that name.
 *
 * <p>The {@code with} methods modify and return this object. Use it only on the thread that builds the topology.
 *
 * @param <K> the keys
 * @param <V> the values
 * @param <S> the kind of store
 */
public class Materialized<K extends @Nullable Object, V extends @Nullable Object, S extends StateStore> {

    /** The store supplier; null to use {@link #dslStoreSuppliers}. */
    protected final @Nullable StoreSupplier<S> storeSupplier;

    /** The store's name; null to have one generated, if a store is needed at all. */
    protected final @Nullable String storeName;

    /** The value serde; null inherits from upstream, or else from the configuration. */
    protected @Nullable Serde<V> valueSerde;

    /** The key serde; null inherits from upstream, or else from the configuration. */
    protected @Nullable Serde<K> keySerde;

    /** Whether changes go to a changelog topic. */
    protected boolean loggingEnabled = true;

    /** Whether the table forwards only one update per key and transaction. */
    protected boolean cachingEnabled = true;

    /** Settings of the changelog topic. */
    protected Map<String, String> topicConfig = new HashMap<>();

    /** The retention of windows and sessions; null derives it from the window definition. */
    protected @Nullable Duration retention;

    /** How long after its last update a row expires; null for never. */
    protected @Nullable Duration timeToLive;

    /** The store type; null selects the configured default. */
    protected @Nullable DslStoreSuppliers dslStoreSuppliers;

    private Materialized(@Nullable StoreSupplier<S> storeSupplier, @Nullable String storeName) {
        this.storeSupplier = storeSupplier;
        this.storeName = storeName;
    }

    /** Creates a copy of the given options. */
    protected Materialized(Materialized<K, V, S> materialized) {
        this.storeSupplier = materialized.storeSupplier;
        this.storeName = materialized.storeName;
        this.keySerde = materialized.keySerde;
        this.valueSerde = materialized.valueSerde;
        this.loggingEnabled = materialized.loggingEnabled;
        this.cachingEnabled = materialized.cachingEnabled;
        this.topicConfig = new HashMap<>(materialized.topicConfig);
        this.retention = materialized.retention;
        this.timeToLive = materialized.timeToLive;
        this.dslStoreSuppliers = materialized.dslStoreSuppliers;
    }

    /** Creates options with the given store type, such as RocksDB or in-memory. */
    public static <K extends @Nullable Object, V extends @Nullable Object, S extends StateStore>
            Materialized<K, V, S> as(DslStoreSuppliers storeSuppliers) {
        requireNonNull(storeSuppliers, "store type cannot be null");
        Materialized<K, V, S> result = new Materialized<>(null, null);
        result.dslStoreSuppliers = storeSuppliers;
        return result;
    }

    /**
     * Sets the store's name.
     *
     * @throws io.streamwright.errors.TopologyException if the name is not valid in a topic name
     */
    public static <K extends @Nullable Object, V extends @Nullable Object, S extends StateStore>
            Materialized<K, V, S> as(String storeName) {
        Named.validate(requireNonNull(storeName, "store name cannot be null"));
        return new Materialized<>(null, storeName);
    }

    /**
     * Sets the store's name and serdes, from which the type arguments are inferred. This is a Streamwright extension.
     *
     * @param keySerde null inherits from upstream, or else from the configuration; likewise {@code valueSerde}
     * @throws io.streamwright.errors.TopologyException if the name is not valid in a topic name
     */
    public static <K extends @Nullable Object, V extends @Nullable Object, S extends StateStore>
            Materialized<K, V, S> as(String storeName, @Nullable Serde<K> keySerde, @Nullable Serde<V> valueSerde) {
        return Materialized.<K, V, S>as(storeName).withKeySerde(keySerde).withValueSerde(valueSerde);
    }

    /** Uses the given store supplier. A versioned store makes the table versioned (KIP-914) and needs no caching. */
    public static <K extends @Nullable Object, V extends @Nullable Object>
            Materialized<K, V, KeyValueStore<Bytes, byte[]>> as(KeyValueBytesStoreSupplier supplier) {
        return new Materialized<>(requireNonNull(supplier, "store supplier cannot be null"), null);
    }

    /** Uses the given window store supplier. */
    public static <K extends @Nullable Object, V extends @Nullable Object>
            Materialized<K, V, WindowStore<Bytes, byte[]>> as(WindowBytesStoreSupplier supplier) {
        return new Materialized<>(requireNonNull(supplier, "store supplier cannot be null"), null);
    }

    /** Uses the given session store supplier. */
    public static <K extends @Nullable Object, V extends @Nullable Object>
            Materialized<K, V, SessionStore<Bytes, byte[]>> as(SessionBytesStoreSupplier supplier) {
        return new Materialized<>(requireNonNull(supplier, "store supplier cannot be null"), null);
    }

    /** Sets the serdes; null inherits from upstream, or else from the configuration. */
    public static <K extends @Nullable Object, V extends @Nullable Object, S extends StateStore>
            Materialized<K, V, S> with(@Nullable Serde<K> keySerde, @Nullable Serde<V> valueSerde) {
        return new Materialized<K, V, S>(null, null).withKeySerde(keySerde).withValueSerde(valueSerde);
    }

    /** Sets the value serde; null inherits from upstream, or else from the configuration. Returns this. */
    public Materialized<K, V, S> withValueSerde(@Nullable Serde<V> valueSerde) {
        this.valueSerde = valueSerde;
        return this;
    }

    /** Sets the key serde; null inherits from upstream, or else from the configuration. Returns this. */
    public Materialized<K, V, S> withKeySerde(@Nullable Serde<K> keySerde) {
        this.keySerde = keySerde;
        return this;
    }

    /** Enables the changelog, with the given topic configuration. Returns this. */
    public Materialized<K, V, S> withLoggingEnabled(Map<String, String> config) {
        this.loggingEnabled = true;
        this.topicConfig = new HashMap<>(config);
        return this;
    }

    /** Disables the changelog, so the table cannot be restored on another instance. Returns this. */
    public Materialized<K, V, S> withLoggingDisabled() {
        this.loggingEnabled = false;
        this.topicConfig = new HashMap<>();
        return this;
    }

    /** Enables caching: the table forwards one update per key and transaction. Returns this. */
    public Materialized<K, V, S> withCachingEnabled() {
        this.cachingEnabled = true;
        return this;
    }

    /** Disables caching: the table forwards every update. Returns this. */
    public Materialized<K, V, S> withCachingDisabled() {
        this.cachingEnabled = false;
        return this;
    }

    /**
     * Sets the retention of windows and sessions; ignored for tables without windows. Returns this.
     *
     * @throws IllegalArgumentException if it is negative
     */
    public Materialized<K, V, S> withRetention(Duration retention) throws IllegalArgumentException {
        if (retention.isNegative()) {
            throw new IllegalArgumentException("retention of a store is " + retention + ": it cannot be negative");
        }
        this.retention = retention;
        return this;
    }

    /**
     * Sets how long after its last update a row expires, in event time. This is a Streamwright extension. A table with
     * a time to live (TTL) is always materialized.
     *
     * <p>A row expires when the task's stream time reaches its timestamp plus the TTL. It is deleted from the store and
     * changelog, and a tombstone is forwarded with the expiry time as its timestamp and no headers. Expiry is part of
     * the task's transaction. It runs after each record that advances stream time, and before the table processes
     * another record, so an expired aggregate starts over. Stream time does not advance without records.
     *
     * <p>An out-of-order update whose result would already be expired is dropped, leaving any existing row unchanged.
     * An aggregate has the highest timestamp of its records, so a live aggregate accepts records of any age. Tombstones
     * are never late. Stream-table joins never see expired rows.
     *
     * <p>A TTL can be added to an existing store, which is then scanned once at startup. A source table with a TTL has
     * its own changelog even with {@code reuse.ktable.source.topics}, because the source topic lacks the deletions.
     *
     * <p>If another input of the task lags, the tombstones can be late downstream. Behind a repartition, rows expire
     * with the watermark, so during a backlog an aggregate can span a gap longer than the TTL. A record that arrives
     * alone after a pause expires rows at once, even if a backlog follows it.
     *
     * @param timeToLive at least one millisecond
     * @return this object
     * @throws IllegalArgumentException if it is shorter
     */
    public Materialized<K, V, S> withTimeToLive(Duration timeToLive) throws IllegalArgumentException {
        if (Periods.ms(timeToLive, "timeToLive") < 1) {
            throw new IllegalArgumentException("the time to live of a row is " + timeToLive
                    + ": it must be at least one millisecond; leave it out to keep rows until they are deleted");
        }
        this.timeToLive = timeToLive;
        return this;
    }

    /**
     * Sets the store type. Returns this.
     *
     * @throws IllegalArgumentException if a store supplier is already set
     */
    public Materialized<K, V, S> withStoreType(DslStoreSuppliers storeSuppliers) throws IllegalArgumentException {
        requireNonNull(storeSuppliers, "store type cannot be null");
        if (storeSupplier != null) {
            throw new IllegalArgumentException(
                    "store " + storeSupplier.name()
                            + " has a supplier, which decides the kind of store: give the supplier or the store type, not both");
        }
        this.dslStoreSuppliers = storeSuppliers;
        return this;
    }

    /** The built-in store types, equivalent to those in {@link BuiltInDslStoreSuppliers}. */
    public enum StoreType implements DslStoreSuppliers {
        /** Persistent stores, kept on disk in RocksDB. */
        ROCKS_DB,
        /**
         * In-memory stores, restored from the changelog when a task starts. They keep no record headers, even if the
         * requested store format includes them.
         */
        IN_MEMORY;

        private DslStoreSuppliers suppliers() {
            return this == ROCKS_DB ? BuiltInDslStoreSuppliers.ROCKS_DB : BuiltInDslStoreSuppliers.IN_MEMORY;
        }

        @Override
        public KeyValueBytesStoreSupplier keyValueStore(DslKeyValueParams params) {
            return suppliers().keyValueStore(params);
        }

        @Override
        public WindowBytesStoreSupplier windowStore(DslWindowParams params) {
            return suppliers().windowStore(params);
        }

        @Override
        public SessionBytesStoreSupplier sessionStore(DslSessionParams params) {
            return suppliers().sessionStore(params);
        }
    }
}
