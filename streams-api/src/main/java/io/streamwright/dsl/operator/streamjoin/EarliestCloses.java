package io.streamwright.dsl.operator.streamjoin;

import io.streamwright.processor.StateStore;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;

/**
 * Remembers the earliest stream time at which an unmatched record of a left or outer stream-stream join may become due,
 * so that the store of those records is not scanned sooner. Both sides of a join share it.
 *
 * <p>Thread-safe: a synchronized map with one lower bound per store. Each bound is confined to the thread of its
 * store's task, and is garbage-collected with the store.
 */
final class EarliestCloses {
    private final Map<StateStore, EarliestClose> byStore = Collections.synchronizedMap(new WeakHashMap<>());

    EarliestClose of(StateStore store) {
        return byStore.computeIfAbsent(store, any -> new EarliestClose());
    }

    /**
     * A lower bound for the stream times at which the join windows of one task's unmatched records close. Confined to
     * the task's thread.
     */
    static final class EarliestClose {
        private long closeMs = Long.MIN_VALUE;

        /** Returns whether the join window of any unmatched record may have closed before {@code streamTimeMs}. */
        boolean isBefore(long streamTimeMs) {
            return closeMs < streamTimeMs;
        }

        long closeMs() {
            return closeMs;
        }

        /**
         * Lowers the earliest close time, if necessary, for a new unmatched record whose join window closes at {@code
         * newCloseMs}.
         */
        void lower(long newCloseMs) {
            closeMs = Math.min(closeMs, newCloseMs);
        }

        void set(long newCloseMs) {
            closeMs = newCloseMs;
        }

        /**
         * Resets the earliest close time to unknown, so that the next check scans the unmatched records. Needed after
         * an aborted transaction.
         */
        void forget() {
            closeMs = Long.MIN_VALUE;
        }
    }
}
