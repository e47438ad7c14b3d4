package io.streamwright.dsl.operator;

import io.streamwright.processor.api.ProcessingContext;
import io.streamwright.topology.OperatorNotes;

/**
 * Identifies a windowed aggregation, so that downstream operators in the same task can find out which of its windows
 * have closed.
 *
 * @param store the name of its store
 * @param closing when its windows close
 */
public record WindowedTable(String store, WindowClosing closing) {
    /**
     * Returns the time up to which the aggregation's windows have closed: every window that ends at or before it is
     * closed. Negative if none has closed.
     */
    public long closedEndMs(ProcessingContext context) {
        return OperatorNotes.of(context).timeMs(store) - closing.delayMs();
    }
}
