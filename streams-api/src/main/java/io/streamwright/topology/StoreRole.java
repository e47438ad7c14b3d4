package io.streamwright.topology;

import io.streamwright.state.spec.BufferStoreSpec;
import io.streamwright.state.spec.KeyValueStoreSpec;
import io.streamwright.state.spec.OperatorRows;
import io.streamwright.state.spec.RecordBufferSpec;
import io.streamwright.state.spec.SessionStoreSpec;
import io.streamwright.state.spec.SpecifiedStoreBuilder;
import io.streamwright.state.spec.StoreSpec;
import io.streamwright.state.spec.VersionedStoreSpec;
import io.streamwright.state.spec.WindowStoreSpec;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.serialization.Serdes;

/**
 * What a store is for. Its operator declares that by the type of {@link StoreSpec}, and by {@link OperatorRows} for a format of its own.
 * The engine and the deployment record take it from here, and the tools from that record.
 *
 * @param shape the type of store, with its windows. It is stored and compared at later starts, so its wording must not change
 * @param isTimed whether it expires or buffers entries by event time
 * @param mayHaveTimers true also for a plain store of bytes, which a processor can open as its timers
 * @param isForAllKeys whether each row concerns all keys of its partition
 */
public record StoreRole(HeldData data, String shape, boolean isTimed, boolean mayHaveTimers, boolean isForAllKeys) {
    public static final String KEY_VALUE_STORE = "key-value store";
    public static final String SUPPRESSION_BUFFER = "suppression buffer";
    public static final String WITH_DUPLICATES = "window store with duplicates";
    public static final String JOIN_BUFFER = "join buffer";
    public static final String VERSIONED_STORE = "versioned store";
    public static final String CUSTOM_STORE = "custom store";

    static StoreRole of(StoreNode store) {
        return store.builder() instanceof SpecifiedStoreBuilder<?> builder
                ? of(builder.spec(), store.content().windows())
                : new StoreRole(new HeldData(RowKind.TABLE, Map.of()), CUSTOM_STORE, false, false, false);
    }

    public RowKind kind() {
        return data.kind();
    }

    private static StoreRole of(StoreSpec<?> spec, Optional<String> windows) {
        return switch (spec) {
            case KeyValueStoreSpec<?, ?> keyValues -> ofKeyValues(keyValues);
            // A stream join stores single records, which remain valid for another join window.
            case WindowStoreSpec<?, ?> store
            when store.supplier().retainDuplicates() -> timed(spec, RowKind.WINDOWS, WITH_DUPLICATES);
            case WindowStoreSpec<?, ?> store ->
                timed(
                        spec,
                        RowKind.WINDOWS,
                        "window store ("
                                + windows.orElse("size " + store.supplier().windowSize() + " ms") + ")");
            case SessionStoreSpec<?, ?> _ ->
                timed(
                        spec,
                        RowKind.SESSIONS,
                        "session store" + windows.map(gap -> " (" + gap + ")").orElse(""));
            case BufferStoreSpec<?, ?> _ -> timed(spec, RowKind.SUPPRESSED, SUPPRESSION_BUFFER);
            case VersionedStoreSpec<?, ?> _ -> timed(spec, RowKind.VERSIONS, VERSIONED_STORE);
            case RecordBufferSpec<?, ?> _ -> timed(spec, RowKind.JOIN_BUFFER, JOIN_BUFFER);
        };
    }

    private static StoreRole ofKeyValues(KeyValueStoreSpec<?, ?> spec) {
        HeldData data = spec.valueSerde() instanceof OperatorRows own
                ? declaredBy(own)
                : HeldData.of(RowKind.TABLE, spec.keySerde(), spec.valueSerde());
        boolean isRaw =
                spec.keySerde() instanceof Serdes.BytesSerde && spec.valueSerde() instanceof Serdes.ByteArraySerde;
        return new StoreRole(
                data, KEY_VALUE_STORE, spec.rowsByTime(), isRaw || data.kind().hasTimers(), false);
    }

    private static HeldData declaredBy(OperatorRows rows) {
        RowKind kind = switch (rows.kind()) {
            case TIMERS -> RowKind.TIMERS;
            case DELAYED -> RowKind.DELAYED;
            case CALLS -> RowKind.CALLS;
            case UNMATCHED -> RowKind.UNMATCHED;
            case SUBSCRIPTIONS -> RowKind.SUBSCRIPTIONS;
            case IDS -> RowKind.WINDOWS;
        };
        if (!(rows instanceof OperatorRows.Holding held)) {
            return new HeldData(kind, Map.of());
        }
        return kind == RowKind.UNMATCHED
                ? new HeldData(
                        kind,
                        Map.of(
                                HeldData.LEFT,
                                new HeldData.Part(held.keys(), held.values()),
                                HeldData.RIGHT,
                                new HeldData.Part(held.keys(), held.rightValues())))
                : HeldData.of(kind, held.keys(), held.values());
    }

    private static StoreRole timed(StoreSpec<?> spec, RowKind kind, String shape) {
        return new StoreRole(
                HeldData.of(kind, spec.keySerde(), spec.valueSerde()),
                shape,
                true,
                false,
                spec.valueSerde() == OperatorRows.Kind.IDS);
    }
}
