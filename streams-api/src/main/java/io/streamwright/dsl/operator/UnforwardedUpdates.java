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
    private final Map<StateStore, WeakReference<PendingUpdates<?, ?>>> byStore =
            Collections.synchronizedMap(new WeakHashMap<>());

    private final Map<StateStore, WeakReference<Emission>> emissions = Collections.synchronizedMap(new WeakHashMap<>());

    public UnforwardedUpdates() {}

    void enter(StateStore store, PendingUpdates<?, ?> updates) {
        byStore.put(store, new WeakReference<>(updates));
    }

    /** Returns the pending updates of a store; null if its table forwards updates immediately. */
    @SuppressWarnings("unchecked") // the store has this table's key and value types
    <K, V> @Nullable PendingUpdates<K, V> of(StateStore store) {
        WeakReference<PendingUpdates<?, ?>> updates = byStore.get(store);
        return updates == null ? null : (PendingUpdates<K, V>) updates.get();
    }

    /** Registers an aggregation that holds its windows back until they close. The caller must keep a reference to it. */
    public void enterEmission(StateStore store, Emission emission) {
        emissions.put(store, new WeakReference<>(emission));
    }

    /** Returns the progress of the emit-on-close aggregation that writes a store, which must have been registered. */
    public Emission emissionOf(StateStore store) {
        WeakReference<Emission> emission = emissions.get(store);
        return Objects.requireNonNull(emission == null ? null : emission.get(), "emission of final results");
    }

    /** The progress of an aggregation that emits on close. */
    public interface Emission {
        /**
         * Returns whether emission has reached a row whose window closes at {@code closeMs} (stream time minus grace).
         */
        boolean hasEmitted(Windowed<?> key, long closeMs);
    }
}
