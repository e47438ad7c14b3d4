package io.streamwright.dsl.operator;

import io.streamwright.processor.api.ProcessingContext;
import io.streamwright.topology.OperatorNotes;
import io.streamwright.topology.TimeOrderedBuffer;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The windowed aggregations and suppressions upstream of a node in the same task, which determine the windows for which
 * the node can still receive updates.
 *
 * <p>{@code settledEndMs} returns the window end up to which no more updates will arrive. It ignores cached updates, so
 * call it only while upstream caches are empty: in {@code init} and {@code emitPending}.
 *
 * @param aggregations the windowed aggregations that feed the node
 * @param buffers the store names of the suppressions between them and the node
 * @param hasOtherInput whether updates also come from an input whose progress is unknown, such as a topic
 * @param hasSeveralPaths whether updates go through a join or merge before they reach the node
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

    /**
     * Records in the aggregations' stores that a suppression has emitted final results, so that those windows stay
     * closed. Its own changelog cannot keep that, because compaction leaves nothing of an empty buffer.
     */
    public void logEmission(OperatorNotes context, Map<String, Long> progress) {
        aggregations.forEach(aggregation -> context.logEmission(aggregation.store(), progress));
    }

    /**
     * Returns a lower bound for the record timestamps of upstream results whose windows end after {@code timeMs};
     * {@link Long#MIN_VALUE} if no bound is known.
     */
    public long firstEndingAfter(long timeMs) {
        return hasOtherInput
                ? Long.MIN_VALUE
                : aggregations.stream()
                        .mapToLong(table -> table.closing().firstEndingAfter().applyAsLong(timeMs))
                        .min()
                        .orElse(Long.MIN_VALUE);
    }
}
