package io.streamwright.dsl.operator.window;

import io.streamwright.KeyValue;
import io.streamwright.dsl.operator.TableRole;
import io.streamwright.dsl.operator.UnforwardedUpdates;
import io.streamwright.kstream.Windowed;
import io.streamwright.processor.StateStore;
import io.streamwright.processor.api.ProcessingContext;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.topology.OperatorClock;
import io.streamwright.topology.WindowScanOrder;
import org.jspecify.annotations.Nullable;

/**
 * Emits each closed window of a store once, over as many transactions as that takes.
 *
 * <p>Closed windows stay in the store for queries, so a paused emission commits its range and the number of rows done.
 * The rows of that range no longer change, and nothing expires during a pause.
 *
 * <p>Confined to the task's thread.
 *
 * @param <K> the keys
 * @param <S> the stored values
 */
final class FinalResults<K, S> implements AutoCloseable, UnforwardedUpdates.Emission {
    private static final String FROM = "from";
    private static final String ROWS_DONE = "rows-done";

    private final StateStore store;
    private final Closings closings;
    private final OperatorClock clock;
    private final Rows<K, S> rows;

    /** The closed windows left to emit in the next transaction; null until opened, also after an abort or restart. */
    private @Nullable KeyValueIterator<Windowed<K>, S> remaining;

    private long fromMs;

    /**
     * How many rows of the current range of closed windows were emitted; {@link OperatorClock#NONE} if no range is in
     * progress.
     */
    private long rowsDone;

    private FinalResults(StateStore store, Closings closings, OperatorClock clock, Rows<K, S> rows) {
        this.store = store;
        this.closings = closings;
        this.clock = clock;
        this.rows = rows;
        this.fromMs = clock.note(FROM);
        this.rowsDone = clock.note(ROWS_DONE);
    }

    /**
     * Resumes emitting from the last committed position, and registers the instance so that joins can tell which
     * windows have been emitted.
     */
    static <K, S> FinalResults<K, S> open(
            ProcessingContext context, TableRole role, StateStore store, OperatorClock clock, Rows<K, S> rows) {
        FinalResults<K, S> results = new FinalResults<>(store, new Closings(context, store.name()), clock, rows);
        role.unforwarded().ifPresent(unforwarded -> unforwarded.enterEmission(store, results));
        return results;
    }

    /** Finishes a paused emission, then emits the windows that close up to a time. */
    void emitUpTo(long closeMs) {
        long closedMs = closings.lastMs();
        if (rowsDone != OperatorClock.NONE) {
            emitRange(closedMs);
        }
        if (rowsDone == OperatorClock.NONE && closeMs > closedMs) {
            closings.reach(closeMs);
            if (rows.mayClose(closedMs, closeMs)) {
                fromMs = closedMs;
                rowsDone = 0;
                emitRange(closeMs);
            }
        }
    }

    private void emitRange(long toMs) {
        KeyValueIterator<Windowed<K>, S> range = remaining(toMs);
        try {
            while (range.hasNext()) {
                if (!rows.closes(range, fromMs, toMs)) {
                    range.next();
                } else if (clock.mayEmit()) {
                    rowsDone++;
                    rows.emit(range.next());
                } else {
                    return;
                }
            }
            close();
            fromMs = OperatorClock.NONE;
            rowsDone = OperatorClock.NONE;
        } finally {
            clock.setNote(FROM, fromMs);
            clock.setNote(ROWS_DONE, rowsDone);
        }
    }

    private KeyValueIterator<Windowed<K>, S> remaining(long toMs) {
        if (remaining == null) {
            remaining = rows.open(fromMs, toMs);
            for (long skipped = 0; skipped < rowsDone && remaining.hasNext(); remaining.next()) {
                skipped += rows.closes(remaining, fromMs, toMs) ? 1 : 0;
            }
        }
        return remaining;
    }

    @Override
    @SuppressWarnings("unchecked") // the key and the store belong to one table
    public boolean hasEmitted(Windowed<?> key, long closeMs) {
        long toMs = closings.lastMs();
        if (rowsDone == OperatorClock.NONE || closeMs <= fromMs || closeMs > toMs) {
            return closeMs <= toMs;
        }
        KeyValueIterator<Windowed<K>, S> range = remaining(toMs);
        return !range.hasNext() || ((WindowScanOrder<K>) store).scansBefore((Windowed<K>) key, range.peekNextKey());
    }

    @Override
    public void close() {
        if (remaining != null) {
            remaining.close();
            remaining = null;
        }
    }

    /** The rows of the windows that close after one close time and up to another. */
    interface Rows<K, S> {
        /** Returns false if no window can close in {@code (fromMs, toMs]}, so that the store need not be scanned. */
        boolean mayClose(long fromMs, long toMs);

        /** Opens the rows, in the same order each time. */
        KeyValueIterator<Windowed<K>, S> open(long fromMs, long toMs);

        /** Returns whether the next row closes in this range, since {@link #open} may return additional rows. */
        default boolean closes(KeyValueIterator<Windowed<K>, S> range, long fromMs, long toMs) {
            return true;
        }

        void emit(KeyValue<Windowed<K>, S> row);
    }
}
