package io.streamwright.dsl.operator.streamjoin;

import io.streamwright.processor.StateStore;
import io.streamwright.topology.UndoLog;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;

/**
 * Remembers the earliest stream time at which an unmatched record of a left or outer stream-stream join may become due,
 * so that the store of those records is not scanned sooner. It also counts those records, so that the task's status
 * needs no scan. Both sides of a join share it.
 *
 * <p>Thread-safe: a synchronized map with one lower bound per store. Each bound is confined to the thread of its
 * store's task, and is garbage-collected with the store.
 */
final class EarliestCloses {
    private final Map<StateStore, EarliestClose> byStore = Collections.synchronizedMap(new WeakHashMap<>());

    EarliestClose of(StateStore store) {
        return byStore.computeIfAbsent(store, _ -> new EarliestClose());
    }

    /**
     * A lower bound for the stream times at which the join windows of one task's unmatched records close. Confined to
     * the task's thread.
     */
    static final class EarliestClose {
        private long closeMs = Long.MIN_VALUE;

        /** The highest timestamp when the store was opened. Entries up to it may have existed then, and are not counted. */
        private long uncountedUpToMs;

        private long entries;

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

        /** Lets a recording log undo the changes that follow. */
        void prepareUndo(UndoLog undo) {
            if (undo.isRecording()) {
                long formerCloseMs = closeMs;
                long formerEntries = entries;
                undo.add(() -> {
                    closeMs = formerCloseMs;
                    entries = formerEntries;
                });
            }
        }

        void set(long newCloseMs) {
            closeMs = newCloseMs;
        }

        /** Counts a store entry with this timestamp as added (1) or removed (-1). */
        void count(long timestamp, int change) {
            if (timestamp > uncountedUpToMs) {
                entries += change;
            }
        }

        /**
         * Returns an upper bound for the timestamps of the unmatched records up to {@code observedMs}; negative if there are
         * certainly none.
         */
        long newestUnmatchedMs(long observedMs) {
            return entries > 0 ? observedMs : Math.min(observedMs, uncountedUpToMs);
        }

        /**
         * Resets the earliest close time to unknown, so that the next check scans the unmatched records, and restarts
         * the count. Needed after an aborted transaction.
         *
         * @param observedMs the highest timestamp that the join has seen; negative if none
         */
        void forget(long observedMs) {
            closeMs = Long.MIN_VALUE;
            uncountedUpToMs = observedMs;
            entries = 0;
        }
    }
}
