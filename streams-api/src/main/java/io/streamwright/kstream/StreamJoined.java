package io.streamwright.kstream;

import static java.util.Objects.requireNonNull;

import io.streamwright.state.DslStoreSuppliers;
import io.streamwright.state.WindowBytesStoreSupplier;
import java.util.Map;
import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/**
 * The serdes, names and state stores of a stream-stream join. Immutable.
 *
 * @param <K> the keys
 * @param <V1> the values of this stream
 * @param <V2> the values of the other stream
 */
public class StreamJoined<K extends @Nullable Object, V1 extends @Nullable Object, V2 extends @Nullable Object>
        implements NamedOperation<StreamJoined<K, V1, V2>> {

    /** The key serde; null inherits from the joined streams, or else from the configuration. */
    protected final @Nullable Serde<K> keySerde;

    /** The left stream's value serde; null inherits from that stream, or else from the configuration. */
    protected final @Nullable Serde<V1> valueSerde;

    /** The right stream's value serde; null inherits from that stream, or else from the configuration. */
    protected final @Nullable Serde<V2> otherValueSerde;

    /** The supplier of the left store; null to use {@link #dslStoreSuppliers}. */
    protected final @Nullable WindowBytesStoreSupplier thisStoreSupplier;

    /** The supplier of the right store; null to use {@link #dslStoreSuppliers}. */
    protected final @Nullable WindowBytesStoreSupplier otherStoreSupplier;

    /**
     * The join's name, which prefixes the names of its processor nodes and repartition topics; null to generate one.
     */
    protected final @Nullable String name;

    /** The name prefix of the stores and changelog topics; null to generate one. */
    protected final @Nullable String storeName;

    /** Whether changes go to changelog topics. */
    protected final boolean loggingEnabled;

    /** Settings of the changelog topics. */
    protected final Map<String, String> topicConfig;

    /** The type of the join's stores, such as RocksDB or in-memory; null selects the default, which is on disk. */
    protected @Nullable DslStoreSuppliers dslStoreSuppliers;

    /** Creates a copy of the given options. */
    protected StreamJoined(StreamJoined<K, V1, V2> streamJoined) {
        this(
                streamJoined.keySerde,
                streamJoined.valueSerde,
                streamJoined.otherValueSerde,
                new Suppliers(
                        streamJoined.dslStoreSuppliers,
                        streamJoined.thisStoreSupplier,
                        streamJoined.otherStoreSupplier),
                streamJoined.name,
                streamJoined.storeName,
                new Changelogs(streamJoined.loggingEnabled, streamJoined.topicConfig));
    }

    private StreamJoined(
            @Nullable Serde<K> keySerde,
            @Nullable Serde<V1> valueSerde,
            @Nullable Serde<V2> otherValueSerde,
            Suppliers suppliers,
            @Nullable String name,
            @Nullable String storeName,
            Changelogs changelogs) {
        this.keySerde = keySerde;
        this.valueSerde = valueSerde;
        this.otherValueSerde = otherValueSerde;
        this.dslStoreSuppliers = suppliers.kind;
        this.thisStoreSupplier = suppliers.own;
        this.otherStoreSupplier = suppliers.other;
        this.name = name;
        this.storeName = storeName;
        this.loggingEnabled = changelogs.enabled;
        this.topicConfig = changelogs.config;
    }

    /**
     * Sets the suppliers of the left and right stores. The stores must have different names and retain duplicates.
     * Their window size must equal the join window size, and their retention that size plus the grace period.
     */
    public static <K extends @Nullable Object, V1 extends @Nullable Object, V2 extends @Nullable Object>
            StreamJoined<K, V1, V2> with(
                    WindowBytesStoreSupplier storeSupplier, WindowBytesStoreSupplier otherStoreSupplier) {
        return StreamJoined.<K, V1, V2>open()
                .withThisStoreSupplier(storeSupplier)
                .withOtherStoreSupplier(otherStoreSupplier);
    }

    /** Creates join options with the given store type, such as RocksDB or in-memory (KIP-954). */
    public static <K extends @Nullable Object, V1 extends @Nullable Object, V2 extends @Nullable Object>
            StreamJoined<K, V1, V2> with(DslStoreSuppliers storeSuppliers) {
        return StreamJoined.<K, V1, V2>open().withDslStoreSuppliers(storeSuppliers);
    }

    /** Sets the name prefix of the stores and changelog topics; null to generate one. */
    public static <K extends @Nullable Object, V1 extends @Nullable Object, V2 extends @Nullable Object>
            StreamJoined<K, V1, V2> as(@Nullable String storeName) {
        return StreamJoined.<K, V1, V2>open().withStoreName(storeName);
    }

    /** Sets the serdes. A null serde is inherited from upstream, or else from the configuration. */
    public static <K extends @Nullable Object, V1 extends @Nullable Object, V2 extends @Nullable Object>
            StreamJoined<K, V1, V2> with(
                    @Nullable Serde<K> keySerde, @Nullable Serde<V1> valueSerde, @Nullable Serde<V2> otherValueSerde) {
        return new StreamJoined<>(
                keySerde, valueSerde, otherValueSerde, Suppliers.NONE, null, null, Changelogs.WITHOUT_SETTINGS);
    }

    private static <K extends @Nullable Object, V1 extends @Nullable Object, V2 extends @Nullable Object>
            StreamJoined<K, V1, V2> open() {
        return with(null, null, null);
    }

    /** Returns a copy with the given name. */
    @Override
    public StreamJoined<K, V1, V2> withName(@Nullable String name) {
        return new StreamJoined<>(keySerde, valueSerde, otherValueSerde, suppliers(), name, storeName, changelogs());
    }

    /** Returns a copy with the given name prefix for stores and changelog topics; null to generate one. */
    public StreamJoined<K, V1, V2> withStoreName(@Nullable String storeName) {
        return new StreamJoined<>(keySerde, valueSerde, otherValueSerde, suppliers(), name, storeName, changelogs());
    }

    /** Returns a copy with the given key serde. */
    public StreamJoined<K, V1, V2> withKeySerde(@Nullable Serde<K> keySerde) {
        return new StreamJoined<>(keySerde, valueSerde, otherValueSerde, suppliers(), name, storeName, changelogs());
    }

    /** Returns a copy with the given value serde for the left stream. */
    public StreamJoined<K, V1, V2> withValueSerde(@Nullable Serde<V1> valueSerde) {
        return new StreamJoined<>(keySerde, valueSerde, otherValueSerde, suppliers(), name, storeName, changelogs());
    }

    /** Returns a copy with the given value serde for the right stream. */
    public StreamJoined<K, V1, V2> withOtherValueSerde(@Nullable Serde<V2> otherValueSerde) {
        return new StreamJoined<>(keySerde, valueSerde, otherValueSerde, suppliers(), name, storeName, changelogs());
    }

    /** Returns a copy with the given store type (KIP-954). Explicit store suppliers take precedence. */
    public StreamJoined<K, V1, V2> withDslStoreSuppliers(DslStoreSuppliers dslStoreSuppliers) {
        requireNonNull(dslStoreSuppliers, "store type cannot be null");
        Suppliers suppliers = new Suppliers(dslStoreSuppliers, thisStoreSupplier, otherStoreSupplier);
        return new StreamJoined<>(keySerde, valueSerde, otherValueSerde, suppliers, name, storeName, changelogs());
    }

    /**
     * Returns a copy with the given supplier of the left stream's store. The store must retain duplicates and be named
     * differently from the right one. Its window size must equal the join window size, and its retention that size plus
     * the grace period.
     */
    public StreamJoined<K, V1, V2> withThisStoreSupplier(WindowBytesStoreSupplier thisStoreSupplier) {
        requireNonNull(thisStoreSupplier, "supplier of this stream's store cannot be null");
        Suppliers suppliers = new Suppliers(dslStoreSuppliers, thisStoreSupplier, otherStoreSupplier);
        return new StreamJoined<>(keySerde, valueSerde, otherValueSerde, suppliers, name, storeName, changelogs());
    }

    /**
     * Returns a copy with the given supplier of the right stream's store. The store must retain duplicates and be named
     * differently from the left one. Its window size must equal the join window size, and its retention that size plus
     * the grace period.
     */
    public StreamJoined<K, V1, V2> withOtherStoreSupplier(WindowBytesStoreSupplier otherStoreSupplier) {
        requireNonNull(otherStoreSupplier, "supplier of the other stream's store cannot be null");
        Suppliers suppliers = new Suppliers(dslStoreSuppliers, thisStoreSupplier, otherStoreSupplier);
        return new StreamJoined<>(keySerde, valueSerde, otherValueSerde, suppliers, name, storeName, changelogs());
    }

    /** Returns a copy with changelogs enabled. The given topic settings override the defaults. */
    public StreamJoined<K, V1, V2> withLoggingEnabled(Map<String, String> config) {
        Changelogs changelogs = new Changelogs(true, config);
        return new StreamJoined<>(keySerde, valueSerde, otherValueSerde, suppliers(), name, storeName, changelogs);
    }

    /**
     * Returns a copy with changelogs disabled. The records in the join's stores then cannot be restored if the task's
     * state directory is lost.
     */
    public StreamJoined<K, V1, V2> withLoggingDisabled() {
        Changelogs changelogs = new Changelogs(false, Map.of());
        return new StreamJoined<>(keySerde, valueSerde, otherValueSerde, suppliers(), name, storeName, changelogs);
    }

    private Suppliers suppliers() {
        return new Suppliers(dslStoreSuppliers, thisStoreSupplier, otherStoreSupplier);
    }

    private Changelogs changelogs() {
        return new Changelogs(loggingEnabled, topicConfig);
    }

    @Override
    public String toString() {
        return "StreamJoined{keySerde=" + keySerde + ", valueSerde=" + valueSerde + ", otherValueSerde="
                + otherValueSerde + ", thisStoreSupplier=" + thisStoreSupplier + ", otherStoreSupplier="
                + otherStoreSupplier + ", name='" + name + "', storeName='" + storeName + "', loggingEnabled="
                + loggingEnabled + ", topicConfig=" + topicConfig + "}";
    }

    private record Suppliers(
            @Nullable DslStoreSuppliers kind,
            @Nullable WindowBytesStoreSupplier own,
            @Nullable WindowBytesStoreSupplier other) {
        static final Suppliers NONE = new Suppliers(null, null, null);
    }

    private record Changelogs(boolean enabled, Map<String, String> config) {
        static final Changelogs WITHOUT_SETTINGS = new Changelogs(true, Map.of());

        Changelogs {
            config = Map.copyOf(requireNonNull(config, "settings of the changelog topics cannot be null"));
        }
    }
}
