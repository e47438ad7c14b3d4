package io.streamwright.dsl.operator;

import io.streamwright.processor.api.ProcessingContext;
import io.streamwright.topology.StreamTimeKeeper;

/**
 * A windowed aggregation as downstream operators of its task see it.
 *
 * @param store the name of its store
 * @param closing when its windows close
 */
public record WindowedTable(String store, WindowClosing closing) {
    /** Returns the time at or before which the closed windows end; negative if none has closed. */
    public long closedEndMs(ProcessingContext context) {
        return RowsOf.upstream(context, store) instanceof StreamTimeKeeper keeper
                ? keeper.streamTimeMs() - closing.delayMs()
                : -1;
    }
}
