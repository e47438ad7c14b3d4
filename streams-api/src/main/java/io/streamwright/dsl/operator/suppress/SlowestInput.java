package io.streamwright.dsl.operator.suppress;

import com.google.common.primitives.Longs;
import io.streamwright.dsl.operator.UpstreamWindows;
import io.streamwright.dsl.operator.WindowedTable;
import io.streamwright.kstream.Windowed;
import io.streamwright.processor.api.ProcessingContext;
import io.streamwright.topology.FormerProgress;
import io.streamwright.topology.OperatorClock;
import io.streamwright.topology.OperatorNotes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Decides which windows {@code suppress} may emit as final when it is downstream of a join or another suppression.
 * Updates can be reordered there, so a newer timestamp does not prove that older windows are complete: every upstream
 * aggregation must have closed a window first.
 *
 * <p>An idle aggregation is not waited for, or a low-traffic input would stall all results. Its later updates to
 * emitted windows are dropped as late. None is idle while the application holds records back, and the wait starts over afterwards.
 *
 * <p>Confined to the task's thread.
 */
final class SlowestInput {
    /**
     * How long, in wall-clock time, an upstream aggregation's stream time may stand still before the suppression stops
     * waiting for it.
     */
    private static final long IDLE_MS = 60_000;

    private final OperatorNotes context;
    private final UpstreamWindows upstream;
    private final String buffer;
    private final OperatorClock clock;
    private final String closedName;
    private final List<FormerProgress<Object>> formerlyClosed;
    private final Map<String, Progress> progressByStore = new HashMap<>();

    SlowestInput(ProcessingContext context, UpstreamWindows upstream, String buffer, OperatorClock clock) {
        this.context = OperatorNotes.of(context);
        this.upstream = upstream;
        this.buffer = buffer;
        this.clock = clock;
        this.closedName = "closed/" + buffer;
        this.formerlyClosed = upstream.aggregations().stream()
                .map(input -> this.context.<Object>formerProgress(input.store(), closedName))
                .filter(former -> former.highest() >= 0)
                .toList();
    }

    /** Continues from the greater of the window ends in the offset metadata and in the aggregations' stores. */
    void reconcile() {
        long loggedMs = upstream.aggregations().stream()
                .mapToLong(input -> context.loggedEmission(input.store(), closedName))
                .reduce(OperatorNotes.NONE_CLOSED_MS, Math::max);
        if (loggedMs > context.closedMs(buffer)) {
            context.closed(buffer, loggedMs);
        } else if (loggedMs < context.closedMs(buffer)) {
            upstream.logEmission(context, progress());
        }
    }

    /** Returns the window end up to which the suppression has stopped waiting for an idle aggregation; negative if it never has. */
    long closedEndMs() {
        return context.closedMs(buffer);
    }

    /** Returns what must be logged with emitted results, so that {@link #isLate} does not depend on offset metadata. */
    Map<String, Long> progress() {
        return Map.of(closedName, context.closedMs(buffer));
    }

    /**
     * Returns the window end up to which the suppression may emit final results, at most {@code maxEndMs}. Call it only
     * when upstream operators have forwarded their cached updates.
     */
    long finalEndMs(long maxEndMs) {
        if (clock.hasSilencedInputs()) {
            progressByStore.clear();
        }
        long endMs = Math.min(maxEndMs, upstream.settledEndMs(context, this::isAwaited));
        if (clock.closedEndMs() >= 0) {
            long heldEndMs = upstream.settledEndMs(context, SlowestInput::holdsResults);
            endMs = Math.max(endMs, Longs.min(maxEndMs, heldEndMs, clock.closedEndMs()));
        }
        if (endMs > upstream.settledEndMs(context, _ -> true)) {
            context.closed(buffer, endMs);
        }
        return endMs;
    }

    /** Even when idle, such an aggregation has records that were on time and are not emitted yet. */
    private static boolean holdsResults(WindowedTable input) {
        return input.closing().emitsFinal();
    }

    private boolean isAwaited(WindowedTable input) {
        if (holdsResults(input) || clock.hasSilencedInputs()) {
            return true;
        }
        Progress now = new Progress(input.closedEndMs(context), context.currentSystemTimeMs());
        Progress last = progressByStore.merge(input.store(), now, (old, next) -> old.endMs == next.endMs ? old : next);
        return now.sinceMs - last.sinceMs < IDLE_MS;
    }

    /**
     * Returns whether an update to a window is late, because the suppression already
     * treated that window as final while an upstream aggregation was idle.
     */
    boolean isLate(Windowed<?> key) {
        long closedMs = context.closedMs(buffer);
        for (FormerProgress<Object> former : formerlyClosed) {
            closedMs = former.of(key.key(), closedMs);
        }
        return key.window().end() <= closedMs;
    }

    private record Progress(long endMs, long sinceMs) {}
}
