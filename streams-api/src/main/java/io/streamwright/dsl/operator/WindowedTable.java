package io.streamwright.dsl.operator;

import io.streamwright.processor.api.ProcessingContext;
import io.streamwright.topology.OperatorNotes;

/**
 * A windowed aggregation as downstream operators of its task see it.
 *
 * @param store the name of its store
 * @param closing when its windows close
 */
public record WindowedTable(String store, WindowClosing closing) {
    /** Returns the time at or before which the closed windows end; negative if none has closed. */
    public long closedEndMs(ProcessingContext context) {
        return context instanceof OperatorNotes notes ? notes.timeMs(store) - closing.delayMs() : -1;
    }
}
