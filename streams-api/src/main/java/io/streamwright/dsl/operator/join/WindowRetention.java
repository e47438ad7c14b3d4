package io.streamwright.dsl.operator.join;

import io.streamwright.dsl.operator.TableStores;
import io.streamwright.dsl.operator.UpstreamWindows;
import io.streamwright.dsl.operator.WindowedTable;
import io.streamwright.processor.api.ProcessingContext;
import io.streamwright.topology.ExpiringStore;
import java.util.List;
import java.util.Optional;

/**
 * Keeps the windows that a join looks up from expiring while the join's input can still refer to them. No fixed
 * retention is enough: the input may lag by any amount, and the record that triggers a final result also expires its
 * window.
 *
 * @param holder the name of the join node
 * @param lookedUp the windowed aggregations whose stores the join reads
 * @param input the aggregations and suppressions that produce the join's input; empty if the input can refer to any
 *     window at any time
 */
public record WindowRetention(String holder, List<WindowedTable> lookedUp, Optional<UpstreamWindows> input) {
    public WindowRetention {
        lookedUp = List.copyOf(lookedUp);
    }

    /**
     * Tells the looked-up stores the earliest window that the join's input can still refer to, so that only older ones
     * expire. Call it in {@code init} and {@code emitPending}.
     */
    public void update(ProcessingContext context) {
        for (WindowedTable table : lookedUp) {
            long endMs = input.isEmpty() ? -1 : input.get().settledEndMs(context, _ -> true);
            if (TableStores.upstream(context, table.store()) instanceof ExpiringStore store) {
                store.retainFrom(holder, table.closing().firstEndingAfter().applyAsLong(endMs));
            }
        }
    }
}
