package io.streamwright.dsl.operator.window;

import io.streamwright.KeyValue;
import io.streamwright.dsl.operator.Change;
import io.streamwright.kstream.Window;
import io.streamwright.kstream.Windowed;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.Record;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.TimestampedWindowStore;
import io.streamwright.state.ValueAndTimestamp;
import io.streamwright.topology.OperatorNotes;

/**
 * Passes on the results of windows that take no more records.
 *
 * <p>A final result has no headers: those of the record that let time pass are not its own.
 *
 * <p>Owner: the worker of its task.
 *
 * @param <K> the keys
 * @param <A> the aggregates
 */
final class ClosedWindows<K, A> {
    private final Windowing windowing;
    private final TimestampedWindowStore<K, A> store;
    private final ProcessorContext<Windowed<K>, Change<A>> context;
    private final Closings closings;

    /** For windows of varying length: a lower bound for the ends of the open ones. */
    private long earliestEndMs = Long.MIN_VALUE;

    ClosedWindows(
            Windowing windowing, TimestampedWindowStore<K, A> store, ProcessorContext<Windowed<K>, Change<A>> context) {
        this.windowing = windowing;
        this.store = store;
        this.context = context;
        this.closings = new Closings(context, store.name());
    }

    /**
     * Passes on the windows that have closed since the last time.
     *
     * @param streamTimeMs stream time now, in ms since the epoch
     */
    void emit(long streamTimeMs) {
        long closeMs = streamTimeMs - windowing.graceMs();
        long closedMs = closings.lastMs();
        if (closeMs <= closedMs) {
            return;
        }
        closings.reach(closeMs);
        if (windowing.isUniform()) {
            emitByStart(closedMs, closeMs);
        } else if (earliestEndMs <= closeMs) {
            emitByEnd(closedMs, closeMs);
        }
    }

    private void emitByStart(long closedMs, long closeMs) {
        long lastStartMs = closeMs - windowing.openMs();
        long firstStartMs =
                closedMs == OperatorNotes.NONE_CLOSED_MS ? 0 : Math.max(0, closedMs - windowing.openMs() + 1);
        // Most steps of time end no fixed window: then the store need not be asked.
        if (firstStartMs > lastStartMs || !windowing.isAnyStartBetween(firstStartMs, lastStartMs)) {
            return;
        }
        try (KeyValueIterator<Windowed<K>, ValueAndTimestamp<A>> closed = store.fetchAll(firstStartMs, lastStartMs)) {
            while (closed.hasNext()) {
                KeyValue<Windowed<K>, ValueAndTimestamp<A>> window = closed.next();
                forward(window.key, window.value);
            }
        }
    }

    private void emitByEnd(long closedMs, long closeMs) {
        long nextEndMs = Long.MAX_VALUE;
        try (KeyValueIterator<Windowed<K>, ValueAndTimestamp<A>> rows =
                store.fetchAll(windowing.firstStartEndingAfter(closedMs), Long.MAX_VALUE)) {
            while (rows.hasNext()) {
                KeyValue<Windowed<K>, ValueAndTimestamp<A>> row = rows.next();
                Window window = windowing.startingAt(row.key.window().start());
                if (window.end() > closeMs) {
                    nextEndMs = Math.min(nextEndMs, window.end());
                } else if (window.end() > closedMs) {
                    forward(new Windowed<>(row.key.key(), window), row.value);
                }
            }
        }
        earliestEndMs = nextEndMs;
    }

    private void forward(Windowed<K> key, ValueAndTimestamp<A> row) {
        context.forward(new Record<>(key, new Change<>(row.value(), null), row.timestamp()));
    }

    /** Notes that an open window was written. */
    void written(Window window) {
        earliestEndMs = Math.min(earliestEndMs, window.end());
    }
}
