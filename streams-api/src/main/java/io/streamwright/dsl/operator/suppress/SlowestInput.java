package io.streamwright.dsl.operator.suppress;

import io.streamwright.dsl.operator.UpstreamWindows;
import io.streamwright.dsl.operator.WindowedTable;
import io.streamwright.processor.api.ProcessingContext;
import io.streamwright.topology.OperatorNotes;
import java.util.HashMap;
import java.util.Map;

/**
 * Decides when windows are final where updates can overtake each other: behind a join, or behind another suppression. There a newer
 * timestamp does not prove that older windows are complete, so each upstream aggregation has to close a window first.
 *
 * <p>An idle aggregation is not waited for, or a rare input would stall all results. Its later updates to emitted windows are late.
 *
 * <p>Confined to the task's thread.
 */
final class SlowestInput {
    /** The wall-clock time after which an aggregation whose stream time stands still is idle. */
    private static final long IDLE_MS = 60_000;

    private final ProcessingContext context;
    private final UpstreamWindows upstream;
    private final String buffer;
    private final Map<String, Progress> progressByStore = new HashMap<>();

    SlowestInput(ProcessingContext context, UpstreamWindows upstream, String buffer) {
        this.context = context;
        this.upstream = upstream;
        this.buffer = buffer;
    }

    /** Returns the end of the last final window, at most the given one. Upstream caches must be empty. */
    long finalEndMs(long maxEndMs) {
        long endMs = Math.min(maxEndMs, upstream.settledEndMs(context, this::isAwaited));
        if (endMs > upstream.settledEndMs(context, any -> true) && context instanceof OperatorNotes notes) {
            notes.closed(buffer, endMs);
        }
        return endMs;
    }

    private boolean isAwaited(WindowedTable input) {
        if (input.closing().emitsFinal()) {
            return true; // even when idle, it has records that were on time and are not emitted yet
        }
        Progress now = new Progress(input.closedEndMs(context), context.currentSystemTimeMs());
        Progress last = progressByStore.merge(input.store(), now, (old, next) -> old.endMs == next.endMs ? old : next);
        return now.sinceMs - last.sinceMs < IDLE_MS;
    }

    /** Returns whether a window was declared final without waiting for an idle input. */
    boolean isLate(long windowEndMs) {
        return context instanceof OperatorNotes notes && windowEndMs <= notes.closedMs(buffer);
    }

    private record Progress(long endMs, long sinceMs) {}
}
