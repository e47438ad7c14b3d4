package io.streamwright.dsl.operator.window;

import com.google.common.math.LongMath;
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
 * Finds and forwards the final results of time windows. They have no headers, because the record that closes a window is
 * not part of it.
 *
 * <p>Confined to the task's thread.
 */
final class ClosedWindows<K, A> implements FinalResults.Rows<K, ValueAndTimestamp<A>> {
    private final Windowing windowing;
    private final TimestampedWindowStore<K, A> store;
    private final ProcessorContext<Windowed<K>, Change<A>> context;

    /**
     * A lower bound for the end times of the open windows, which avoids store scans until one may have closed. Used
     * only for custom windows, whose length may vary.
     */
    private long earliestEndMs = Long.MIN_VALUE;

    ClosedWindows(
            Windowing windowing, TimestampedWindowStore<K, A> store, ProcessorContext<Windowed<K>, Change<A>> context) {
        this.windowing = windowing;
        this.store = store;
        this.context = context;
    }

    /**
     * Tracks the end time of a window that was just written to the store, so that the store is scanned for final
     * results once that window closes.
     */
    @Override
    public void written(long endMs) {
        earliestEndMs = Math.min(earliestEndMs, endMs);
    }

    @Override
    public boolean mayClose(long fromMs, long toMs) {
        if (!windowing.isUniform()) {
            return earliestEndMs <= toMs;
        }
        long lastStartMs = toMs - windowing.openMs();
        return firstStartMs(fromMs) <= lastStartMs && windowing.isAnyStartBetween(firstStartMs(fromMs), lastStartMs);
    }

    private long firstStartMs(long fromMs) {
        return fromMs == OperatorNotes.NONE_CLOSED_MS ? 0 : Math.max(0, fromMs - windowing.openMs() + 1);
    }

    @Override
    public KeyValueIterator<Windowed<K>, ValueAndTimestamp<A>> open(long fromMs, long toMs) {
        if (windowing.isUniform()) {
            return store.fetchAll(firstStartMs(fromMs), toMs - windowing.openMs());
        }
        earliestEndMs = Long.MAX_VALUE;
        return store.fetchAll(windowing.firstStartEndingAfter(fromMs), Long.MAX_VALUE);
    }

    @Override
    public boolean closes(KeyValueIterator<Windowed<K>, ValueAndTimestamp<A>> range, long fromMs, long toMs) {
        if (windowing.isUniform()) {
            return true;
        }
        long endMs = windowing.startingAt(range.peekNextKey().window().start()).end();
        if (endMs > toMs) {
            earliestEndMs = Math.min(earliestEndMs, endMs);
        }
        return fromMs < endMs && endMs <= toMs;
    }

    @Override
    public long closeMs(Window window) {
        return windowing.isUniform()
                ? LongMath.saturatedAdd(window.start(), windowing.openMs())
                : windowing.startingAt(window.start()).end();
    }

    @Override
    public void emit(KeyValue<Windowed<K>, ValueAndTimestamp<A>> row) {
        Windowed<K> key = windowing.isUniform()
                ? row.key
                : new Windowed<>(
                        row.key.key(), windowing.startingAt(row.key.window().start()));
        context.forward(new Record<>(key, new Change<>(row.value.value(), null), row.value.timestamp()));
    }
}
