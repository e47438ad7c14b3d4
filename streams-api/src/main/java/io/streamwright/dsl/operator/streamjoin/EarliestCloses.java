package io.streamwright.dsl.operator.streamjoin;

import io.streamwright.processor.StateStore;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;

/**
 * Remembers, for each store of unmatched records, a lower bound on the time at which their windows close. Both sides of a join share it.
 *
 * <p>Thread-safe: a synchronized map. Each bound belongs to the worker of its store's task, and vanishes with the store.
 */
final class EarliestCloses {
    private final Map<StateStore, EarliestClose> byStore = Collections.synchronizedMap(new WeakHashMap<>());

    EarliestClose of(StateStore store) {
        return byStore.computeIfAbsent(store, any -> new EarliestClose());
    }

    /** A lower bound for the close times of one store's unmatched records. Confined to the task's thread. */
    static final class EarliestClose {
        private long closeMs = Long.MIN_VALUE;

        /** Returns whether a window may have closed. */
        boolean isBefore(long streamTimeMs) {
            return closeMs < streamTimeMs;
        }

        long closeMs() {
            return closeMs;
        }

        /** Lowers the bound to cover a new unmatched record. */
        void lower(long newCloseMs) {
            closeMs = Math.min(closeMs, newCloseMs);
        }

        void set(long newCloseMs) {
            closeMs = newCloseMs;
        }

        /** Resets the bound to unknown, as is needed after an abort. */
        void forget() {
            closeMs = Long.MIN_VALUE;
        }
    }
}
