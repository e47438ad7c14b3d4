package io.streamwright.dsl.settings;

import io.streamwright.DslStoreFormat;
import io.streamwright.errors.TopologyException;
import io.streamwright.kstream.Materialized;
import io.streamwright.state.BuiltInDslStoreSuppliers;
import io.streamwright.state.DslKeyValueParams;
import io.streamwright.state.DslStoreSuppliers;
import io.streamwright.state.HeadersBytesStoreSupplier;
import io.streamwright.state.KeyValueBytesStoreSupplier;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.StoreBuilder;
import io.streamwright.state.Stores;
import io.streamwright.state.VersionedBytesStoreSupplier;
import io.streamwright.state.spec.BuiltInHeadersStore;
import io.streamwright.state.spec.BuiltInKeyValueStore;
import io.streamwright.state.spec.DefaultedStoreBuilder;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/** Interprets the {@link Materialized} of a key-value table. */
public final class MaterializedSettings<K extends @Nullable Object, V extends @Nullable Object>
        extends StoreSettings<K, V, KeyValueStore<Bytes, byte[]>> {

    public MaterializedSettings(Materialized<K, V, KeyValueStore<Bytes, byte[]>> materialized) {
        super(materialized);
    }

    /** Returns whether a store name or a time to live forces materialization. */
    public boolean isKept() {
        return givenName() != null || timeToLive != null;
    }

    /**
     * Returns the materialization for the given store name and serdes.
     *
     * @throws IllegalArgumentException if a time to live is set and the store does not support it
     */
    public Materialization in(String name, SerdePair<K, V> serdes) {
        if (storeSupplier instanceof VersionedBytesStoreSupplier versions) {
            refuseTimeToLiveOfVersions(name);
            OptionalLong historyRetentionMs = OptionalLong.of(versions.historyRetentionMs());
            return new Materialization(
                    name,
                    true,
                    false,
                    () -> versioned(versions, serdes),
                    historyRetentionMs,
                    OptionalLong.empty(),
                    Optional.empty());
        }
        boolean queryable = givenName() != null;
        if (timeToLive == null) {
            return new Materialization(name, queryable, cachingEnabled, () -> builder(name, serdes, given -> given));
        }
        Duration life = timeToLive;
        DslStoreSuppliers kind = Objects.requireNonNullElse(dslStoreSuppliers, BuiltInDslStoreSuppliers.ROCKS_DB);
        byTime(supplier(name, kind, DslStoreFormat.TIMESTAMPED), life); // fail early if the store does not support it
        return new Materialization(
                name,
                queryable,
                cachingEnabled,
                () -> builder(name, serdes, supplier -> byTime(supplier, life)),
                OptionalLong.empty(),
                OptionalLong.of(timeToLive.toMillis()),
                Optional.empty());
    }

    /**
     * Checks that these settings suit the global table of {@code topic}: throws if they specify a versioned store or a
     * time to live.
     */
    public void checkGlobal(String topic) {
        if (storeSupplier instanceof VersionedBytesStoreSupplier) {
            throw new TopologyException("the global table of topic " + topic + " cannot be versioned: give store "
                    + givenName() + " a key-value supplier, or use StreamsBuilder.table");
        }
        if (timeToLive != null) {
            throw new IllegalArgumentException("the global table of topic " + topic
                    + " cannot have a time to live (" + timeToLive
                    + "): remove withTimeToLive, and write tombstones to the topic");
        }
    }

    private void refuseTimeToLiveOfVersions(String name) {
        if (timeToLive != null) {
            throw new IllegalArgumentException(
                    "store " + name + " keeps versions of rows, which cannot have a time to live (" + timeToLive
                            + "): versions expire by history retention; remove withTimeToLive");
        }
    }

    private static KeyValueBytesStoreSupplier byTime(KeyValueBytesStoreSupplier supplier, Duration timeToLive) {
        if (supplier instanceof BuiltInKeyValueStore ours) {
            return ours.withRowsByTime();
        }
        if (supplier instanceof BuiltInHeadersStore.KeyValue ours) {
            return new BuiltInHeadersStore.KeyValue(ours.store().withRowsByTime());
        }
        throw new IllegalArgumentException("store " + supplier.name() + " has a time to live of " + timeToLive
                + ", but is made by " + supplier.getClass().getName()
                + ", which cannot find rows by time: take a plain key-value store of Stores, or remove withTimeToLive");
    }

    private StoreBuilder<?> builder(
            String name, SerdePair<K, V> serdes, UnaryOperator<KeyValueBytesStoreSupplier> refined) {
        if (storeSupplier instanceof KeyValueBytesStoreSupplier given) {
            return builder(refined.apply(given), serdes);
        }
        return DefaultedStoreBuilder.of(
                dslStoreSuppliers,
                DslStoreFormat.TIMESTAMPED,
                (kind, format) -> builder(refined.apply(supplier(name, kind, format)), serdes));
    }

    private StoreBuilder<?> builder(KeyValueBytesStoreSupplier supplier, SerdePair<K, V> serdes) {
        StoreBuilder<?> builder = supplier instanceof HeadersBytesStoreSupplier
                ? Stores.timestampedKeyValueStoreWithHeadersBuilder(supplier, serdes.key(), serdes.value())
                : Stores.timestampedKeyValueStoreBuilder(supplier, serdes.key(), serdes.value());
        withLogging(builder, loggingEnabled, topicConfig);
        return cachingEnabled ? builder.withCachingEnabled() : builder.withCachingDisabled();
    }

    /**
     * Returns the builder for a versioned store. The caching setting is ignored, because caching would lose versions.
     */
    private StoreBuilder<?> versioned(VersionedBytesStoreSupplier versions, SerdePair<K, V> serdes) {
        StoreBuilder<?> builder = Stores.versionedKeyValueStoreBuilder(versions, serdes.key(), serdes.value());
        return withLogging(builder, loggingEnabled, topicConfig);
    }

    private KeyValueBytesStoreSupplier supplier(String name, DslStoreSuppliers kind, DslStoreFormat format) {
        if (storeSupplier instanceof KeyValueBytesStoreSupplier given) {
            return given;
        }
        return kind.keyValueStore(new DslKeyValueParams(name, format));
    }
}
