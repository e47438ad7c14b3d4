package io.streamwright.dsl.operator.window;

import io.streamwright.processor.api.ProcessingContext;
import io.streamwright.topology.OperatorNotes;

/**
 * Tracks the time up to which a store's windows have closed. The task holds the value, so that a recreated operator, or
 * another one on the same store, continues from it.
 *
 * <p>Confined to the task's thread.
 */
final class Closings {
    private final ProcessingContext context;
    private final String store;
    private long closedMs = OperatorNotes.NONE_CLOSED_MS;

    Closings(ProcessingContext context, String store) {
        this.context = context;
        this.store = store;
    }

    /** Returns the time up to which windows have closed; {@link OperatorNotes#NONE_CLOSED_MS} if none has. */
    long lastMs() {
        return context instanceof OperatorNotes notes ? Math.max(closedMs, notes.closedMs(store)) : closedMs;
    }

    /** Records that windows have closed up to this time. */
    void reach(long closeMs) {
        closedMs = closeMs;
        if (context instanceof OperatorNotes notes) {
            notes.closed(store, closeMs);
        }
    }
}
