package io.streamwright.dsl.operator;

import io.streamwright.kstream.Windowed;
import io.streamwright.processor.StateStore;
import java.lang.ref.WeakReference;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A per-topology registry of updates that are written to a store but not yet forwarded. Joins use it to read rows as
 * downstream operators last saw them.
 *
 * <p>The maps are synchronized. Each entry is confined to the thread of its store's task, and is garbage-collected with
 * the store.
 */
public final class UnforwardedUpdates {
    private final Map<StateStore, WeakReference<TableUpdates<?, ?>>> byStore =
            Collections.synchronizedMap(new WeakHashMap<>());

    private final Map<StateStore, WeakReference<Emission>> emissions = Collections.synchronizedMap(new WeakHashMap<>());

    public UnforwardedUpdates() {}

    void enter(StateStore store, TableUpdates<?, ?> updates) {
        byStore.put(store, new WeakReference<>(updates));
    }

    /** Returns the updates of a store; null if its table has not registered them. */
    @SuppressWarnings("unchecked") // the store has this table's key and value types
    <K, V> @Nullable TableUpdates<K, V> of(StateStore store) {
        WeakReference<TableUpdates<?, ?>> updates = byStore.get(store);
        return updates == null ? null : (TableUpdates<K, V>) updates.get();
    }

    /**
     * Registers the progress of the emit-on-close aggregation that writes {@code store}, so that joins can tell which
     * windows it has emitted. The caller must keep a reference to {@code emission}, which is held weakly.
     */
    public void enterEmission(StateStore store, Emission emission) {
        emissions.put(store, new WeakReference<>(emission));
    }

    /** Returns the progress of the emit-on-close aggregation that writes a store, which must have been registered. */
    public Emission emissionOf(StateStore store) {
        WeakReference<Emission> emission = emissions.get(store);
        return Objects.requireNonNull(emission == null ? null : emission.get(), "emission of final results");
    }

    /** Tells which final results an aggregation with {@code EmitStrategy.onWindowClose()} has already emitted. */
    public interface Emission {
        /**
         * Returns whether the final result for a windowed key, if it has one, has already been emitted.
         *
         * @param closeMs the value of stream time minus grace at which the key's window closes
         */
        boolean hasEmitted(Windowed<?> key, long closeMs);
    }
}
