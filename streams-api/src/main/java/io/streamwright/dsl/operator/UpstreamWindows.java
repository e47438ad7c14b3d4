package io.streamwright.dsl.operator;

import io.streamwright.processor.api.ProcessingContext;
import io.streamwright.topology.TimeOrderedBuffer;
import java.util.List;
import java.util.function.Predicate;

/**
 * The operators of a task that decide which windows can still be updated at a point of the topology.
 *
 * <p>Progress is the <em>settled end</em>: no update will arrive for a window that ends at or before it. It ignores cached updates, so
 * read it only while upstream caches are empty: in {@code init} and {@code emitPending}.
 *
 * @param aggregations the windowed aggregations that feed this point
 * @param buffers the stores of the suppressions on the way
 * @param hasOtherInput whether updates also come from an input whose progress is unknown, such as a topic
 * @param hasSeveralPaths whether a join or merge is on the way
 */
public record UpstreamWindows(
        List<WindowedTable> aggregations, List<String> buffers, boolean hasOtherInput, boolean hasSeveralPaths) {
    public UpstreamWindows {
        aggregations = List.copyOf(aggregations);
        buffers = List.copyOf(buffers);
    }

    /**
     * Returns the window end up to which the suppression buffers and the selected aggregations will send no more
     * updates; {@link Long#MAX_VALUE} if none of them sets a limit.
     */
    public long settledEndMs(ProcessingContext context, Predicate<WindowedTable> selected) {
        long endMs = Long.MAX_VALUE;
        for (WindowedTable aggregation : aggregations) {
            if (selected.test(aggregation)) {
                endMs = Math.min(endMs, aggregation.closedEndMs(context));
            }
        }
        for (String name : buffers) {
            // An update is buffered under its window's end or its timestamp, which is not after the end.
            if (TableStores.upstream(context, name) instanceof TimeOrderedBuffer<?, ?> buffer && buffer.records() > 0) {
                endMs = Math.min(endMs, buffer.firstTimeMs() - 1);
            }
        }
        return endMs;
    }

    /** Returns a lower bound for the timestamps of windows that end after a time; -1 if there is none. */
    public long firstEndingAfter(long timeMs) {
        return hasOtherInput
                ? -1
                : aggregations.stream()
                        .mapToLong(table -> table.closing().firstEndingAfter().applyAsLong(timeMs))
                        .min()
                        .orElse(-1);
    }
}
