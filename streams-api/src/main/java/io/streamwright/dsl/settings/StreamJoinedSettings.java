package io.streamwright.dsl.settings;

import io.streamwright.DslStoreFormat;
import io.streamwright.dsl.operator.streamjoin.JoinBounds;
import io.streamwright.errors.TopologyException;
import io.streamwright.kstream.EmitStrategy;
import io.streamwright.kstream.JoinWindows;
import io.streamwright.kstream.StreamJoined;
import io.streamwright.state.BuiltInDslStoreSuppliers;
import io.streamwright.state.DslKeyValueParams;
import io.streamwright.state.DslStoreSuppliers;
import io.streamwright.state.DslWindowParams;
import io.streamwright.state.HeadersBytesStoreSupplier;
import io.streamwright.state.StoreBuilder;
import io.streamwright.state.Stores;
import io.streamwright.state.WindowBytesStoreSupplier;
import io.streamwright.state.spec.BuiltInHeadersStore;
import io.streamwright.state.spec.BuiltInWindowStore;
import io.streamwright.state.spec.DefaultedStoreBuilder;
import io.streamwright.state.spec.OperatorRows;
import io.streamwright.state.spec.StoreLocation;
import java.time.Duration;
import java.util.Objects;
import java.util.function.BiFunction;
import org.apache.kafka.common.serialization.Serdes;
import org.jspecify.annotations.Nullable;

/** Gives the DSL read access to a {@link StreamJoined}. */
public final class StreamJoinedSettings<
                K extends @Nullable Object, V1 extends @Nullable Object, V2 extends @Nullable Object>
        extends StreamJoined<K, V1, V2> {

    /**
     * Copies and validates the settings.
     *
     * @throws TopologyException if a store supplier does not fit the windows or retain duplicates, or both have the
     *     same name
     */
    public StreamJoinedSettings(StreamJoined<K, V1, V2> joined, JoinWindows windows) {
        super(joined);
        if (thisStoreSupplier != null && otherStoreSupplier != null) {
            String name = thisStoreSupplier.name();
            if (name.equals(otherStoreSupplier.name())) {
                throw new TopologyException("both stores of a join are named " + name
                        + ": each stream has a store of its own, give their suppliers different names");
            }
        }
        check(thisStoreSupplier, windows);
        check(otherStoreSupplier, windows);
    }

    private static void check(@Nullable WindowBytesStoreSupplier supplier, JoinWindows windows) {
        if (supplier == null) {
            return;
        }
        long retentionMs = windows.size() + windows.gracePeriodMs();
        if (supplier.windowSize() != windows.size() || supplier.retentionPeriod() != retentionMs) {
            throw new TopologyException("store " + supplier.name() + " has windows of " + supplier.windowSize()
                    + " ms and keeps them for " + supplier.retentionPeriod() + " ms, which does not fit " + windows
                    + ": give it windows of " + windows.size() + " ms (before and after) and a retention of "
                    + retentionMs
                    + " ms (before, after and grace)");
        }
        if (!supplier.retainDuplicates()) {
            throw new TopologyException("store " + supplier.name()
                    + " keeps one value for each key and time, but joined streams may have several: make its supplier with"
                    + " retainDuplicates=true");
        }
    }

    /** Returns the user-provided name, or null. */
    @Nullable
    public String name() {
        return NamedSettings.checked(name);
    }

    public SerdePair<K, V1> leftSerdes() {
        return new SerdePair<>(keySerde, valueSerde);
    }

    public SerdePair<K, V2> rightSerdes() {
        return new SerdePair<>(keySerde, otherValueSerde);
    }

    /**
     * Returns the definition of the window store for one of the join's streams.
     *
     * @param generated the name prefix to use if the user set no store name
     * @param suffix the suffix for a user-provided store name
     */
    public <V extends @Nullable Object> Materialization windowStore(
            boolean isLeft, String generated, String suffix, SerdePair<K, V> serdes, JoinBounds bounds) {
        String name = storeName(storeName, generated, suffix);
        WindowBytesStoreSupplier given = isLeft ? thisStoreSupplier : otherStoreSupplier;
        if (given != null) {
            WindowBytesStoreSupplier kept = keeping(given, bounds.retentionMs());
            return new Materialization(given.name(), false, false, () -> logged(builder(kept, serdes)));
        }
        Duration retention = Duration.ofMillis(bounds.retentionMs());
        Duration size = Duration.ofMillis(bounds.windows().size());
        BiFunction<DslStoreSuppliers, DslStoreFormat, StoreBuilder<?>> maker = (kind, format) -> {
            var params = new DslWindowParams(name, retention, size, true, EmitStrategy.onWindowUpdate(), false, format);
            return builder(kind.windowStore(params), serdes);
        };
        return new Materialization(
                name,
                false,
                false,
                () -> logged(DefaultedStoreBuilder.of(dslStoreSuppliers, DslStoreFormat.PLAIN, maker)));
    }

    private static String storeName(@Nullable String given, String generated, String suffix) {
        return Objects.requireNonNullElse(NamedSettings.suffixed(given, suffix), generated) + "-store";
    }

    private static <K extends @Nullable Object, V extends @Nullable Object> StoreBuilder<?> builder(
            WindowBytesStoreSupplier supplier, SerdePair<K, V> serdes) {
        return supplier instanceof HeadersBytesStoreSupplier
                ? Stores.timestampedWindowStoreWithHeadersBuilder(supplier, serdes.key(), serdes.value())
                : Stores.windowStoreBuilder(supplier, serdes.key(), serdes.value());
    }

    /** Extends a built-in store's retention if records would otherwise expire before their window closes. */
    private static WindowBytesStoreSupplier keeping(WindowBytesStoreSupplier given, long retentionMs) {
        if (given instanceof BuiltInHeadersStore.Window withHeaders) {
            return new BuiltInHeadersStore.Window(keeping(withHeaders.store(), retentionMs));
        }
        return given instanceof BuiltInWindowStore store ? keeping(store, retentionMs) : given;
    }

    private static BuiltInWindowStore keeping(BuiltInWindowStore store, long retentionMs) {
        return store.retentionPeriod() >= retentionMs
                ? store
                : new BuiltInWindowStore(
                        store.name(),
                        store.location(),
                        retentionMs,
                        store.windowSize(),
                        store.retainDuplicates(),
                        store.timeOrdered());
    }

    /**
     * Returns the definition of the store in which a left or outer join buffers records that have no match yet.
     *
     * @param generated the name prefix to use if the user set no store name
     * @param suffix the suffix for a user-provided store name
     */
    public Materialization pendingStore(
            String generated, String suffix, SerdePair<K, V1> left, SerdePair<K, V2> right) {
        String start = thisStoreSupplier != null ? thisStoreSupplier.name() : storeName;
        String name = storeName(start, generated, suffix);
        return new Materialization(
                name,
                false,
                false,
                () -> logged(DefaultedStoreBuilder.of(
                        pendingKind(),
                        kind -> Stores.keyValueStoreBuilder(
                                kind.keyValueStore(new DslKeyValueParams(name, DslStoreFormat.PLAIN)),
                                Serdes.Bytes(),
                                new OperatorRows.Holding(
                                        OperatorRows.Kind.UNMATCHED, left.key(), left.value(), right.value())))));
    }

    /**
     * Returns the store type for the join's unmatched records: the one that the user set, or else that of the left
     * window store if it is built-in, or else null for the configured default.
     */
    private @Nullable DslStoreSuppliers pendingKind() {
        if (dslStoreSuppliers == null && thisStoreSupplier instanceof BuiltInWindowStore store) {
            return store.location() == StoreLocation.IN_MEMORY
                    ? BuiltInDslStoreSuppliers.IN_MEMORY
                    : BuiltInDslStoreSuppliers.ROCKS_DB;
        }
        return dslStoreSuppliers;
    }

    private StoreBuilder<?> logged(StoreBuilder<?> builder) {
        return StoreSettings.withLogging(builder.withCachingDisabled(), loggingEnabled, topicConfig);
    }
}
