package io.streamwright.dsl.operator.window;

import com.google.common.math.LongMath;
import io.streamwright.KeyValue;
import io.streamwright.dsl.operator.AggregateStep;
import io.streamwright.dsl.operator.Change;
import io.streamwright.dsl.operator.Clocks;
import io.streamwright.dsl.operator.DroppedRecords;
import io.streamwright.dsl.operator.TableRole;
import io.streamwright.dsl.operator.TableStores;
import io.streamwright.dsl.operator.TableUpdates;
import io.streamwright.kstream.EmitStrategy;
import io.streamwright.kstream.SessionWindow;
import io.streamwright.kstream.SessionWindows;
import io.streamwright.kstream.Window;
import io.streamwright.kstream.Windowed;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.EmitOnCommit;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.ProcessorSupplier;
import io.streamwright.processor.api.Record;
import io.streamwright.state.KeyValueIterator;
import io.streamwright.state.SessionStore;
import io.streamwright.topology.FormerProgress;
import io.streamwright.topology.OperatorClock;
import io.streamwright.topology.OperatorNotes;
import io.streamwright.topology.StoredRow;
import io.streamwright.topology.TableStore;
import io.streamwright.topology.Undoable;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Aggregates a stream into sessions, merging all sessions within the inactivity gap of a record.
 *
 * <p>Replaced sessions are deleted, and their tombstones forwarded, before the merged session is written, so that a
 * record never appears in two sessions. Results have the session end as their timestamp.
 *
 * <p>Confined to the task's thread.
 */
public final class AggregateSessions<K, V extends @Nullable Object, A>
        extends ContextualProcessor<@Nullable K, V, Windowed<K>, Change<A>> implements EmitOnCommit, Undoable {
    private static final Logger logger = LoggerFactory.getLogger(AggregateSessions.class);

    private final SessionWindows windows;
    private final boolean emitsFinal;
    private final SessionMerge<K, A> merge;
    private final AggregateStep<K, V, A> adding;
    private final TableRole role;
    private @Nullable Opened<K, A> opened;

    /** Emits each session's final result when it closes; null if results are emitted on every update. */
    private @Nullable FinalResults<K, A> finals;

    private AggregateSessions(
            SessionWindows windows,
            boolean emitsFinal,
            SessionMerge<K, A> merge,
            AggregateStep<K, V, A> adding,
            TableRole role) {
        this.windows = windows;
        this.emitsFinal = emitsFinal;
        this.merge = merge;
        this.adding = adding;
        this.role = role;
    }

    @SuppressWarnings("NullAway") // it ignores the supplier's type arguments in a lambda
    public static <K, V extends @Nullable Object, A>
            ProcessorSupplier<@Nullable K, V, Windowed<K>, Change<A>> aggregating(
                    SessionWindows windows,
                    EmitStrategy emission,
                    SessionMerge<K, A> merge,
                    AggregateStep<K, V, A> adding,
                    TableRole role) {
        boolean emitsFinal = emission.type() == EmitStrategy.StrategyType.ON_WINDOW_CLOSE;
        return () -> new AggregateSessions<>(windows, emitsFinal, merge, adding, role);
    }

    @Override
    public void init(ProcessorContext<Windowed<K>, Change<A>> context) {
        super.init(context);
        SessionStore<K, A> store = TableStores.table(context, role.store().orElseThrow());
        TableUpdates<Windowed<K>, A> updates = TableUpdates.of(context, role);
        OperatorClock clock = Clocks.open(
                context,
                store.name(),
                StreamTime.in(store),
                timeMs -> emitsFinal ? closeMs(timeMs) : timeMs,
                this::emitClosed);
        if (emitsFinal) {
            long openMs = LongMath.saturatedAdd(windows.inactivityGap(), windows.gracePeriodMs());
            clock.holdsResultsUntil(newestMs -> LongMath.saturatedAdd(newestMs + 1, openMs));
        }
        opened = new Opened<>(
                store, updates, clock, OperatorNotes.of(context).formerProgress(store.name(), FormerProgress.TIME));
        finals = emitsFinal
                ? FinalResults.open(context, role, store, clock, new ClosedSessions<>(store, context))
                : null;
    }

    @Override
    public void process(Record<@Nullable K, V> record) {
        K key = record.key();
        if (key == null) {
            DroppedRecords.report(logger, context(), "a windowed aggregation's record needs a key");
            return;
        }
        Opened<K, A> current = Objects.requireNonNull(opened, "store of an aggregation");
        current.clock.observe(record.timestamp());
        emitClosed(); // before the record is stored, which may expire the closed sessions
        add(current, record.withKey(key));
    }

    /**
     * Returns stream time minus the grace period and the inactivity gap. Sessions that end before this time are closed.
     */
    private long closeMs() {
        return closeMs(Objects.requireNonNull(opened).clock.timeMs());
    }

    private long closeMs(long streamTimeMs) {
        return streamTimeMs - windows.gracePeriodMs() - windows.inactivityGap();
    }

    private void emitClosed() {
        if (finals != null && closeMs() > 0) {
            finals.emitUpTo(closeMs());
        }
    }

    private void add(Opened<K, A> current, Record<K, V> record) {
        K key = record.key();
        long timestamp = record.timestamp();
        long timeMs = current.formerTime.of(key, current.clock.timeMs());
        List<KeyValue<Windowed<K>, A>> near = near(current.store, key, timestamp, closeMs(timeMs));
        long startMs = timestamp;
        long endMs = timestamp;
        @Nullable A merged = merge.initial().apply();
        for (KeyValue<Windowed<K>, A> session : near) {
            startMs = Math.min(startMs, session.key.window().start());
            endMs = Math.max(endMs, session.key.window().end());
            merged = merge.merger().apply(key, merged, session.value);
        }
        if (endMs < closeMs(timeMs)) {
            DroppedRecords.late(
                    logger,
                    context(),
                    "session [" + startMs + "," + endMs + "] is closed: timestamp=" + timestamp + " streamTime="
                            + timeMs + " gap=" + windows.inactivityGap() + " grace="
                            + windows.gracePeriodMs());
            return;
        }
        SessionWindow window = new SessionWindow(startMs, endMs);
        // The tombstone of a session that keeps its bounds would only be overwritten, unless it is forwarded at once.
        boolean isOverwritten = startMs == endMs || emitsFinal || current.updates.isCached();
        for (KeyValue<Windowed<K>, A> replaced : near) {
            if (!isOverwritten || !replaced.key.window().equals(window)) {
                set(current, record, replaced.key, null);
            }
        }
        Windowed<K> session = new Windowed<>(key, window);
        set(current, record, session, adding.apply(key, record.value(), merged));
    }

    private List<KeyValue<Windowed<K>, A>> near(SessionStore<K, A> store, K key, long timestamp, long closeMs) {
        // Final results must not change, so closed sessions are not merged even if they are still in the store.
        long earliestMs = emitsFinal || role.needsFinalWindows() ? closeMs : 0;
        List<KeyValue<Windowed<K>, A>> near = new ArrayList<>();
        try (KeyValueIterator<Windowed<K>, A> found = store.findSessions(
                key,
                Math.max(0, Math.max(earliestMs, timestamp - windows.inactivityGap())),
                LongMath.saturatedAdd(timestamp, windows.inactivityGap()))) {
            found.forEachRemaining(near::add);
        }
        return near;
    }

    private void set(Opened<K, A> current, Record<K, V> cause, Windowed<K> session, @Nullable A after) {
        TableStore<Windowed<K>, A> rows = TableStores.serialized(current.store);
        long endMs = session.window().end();
        if (emitsFinal) {
            rows.write(session, after, endMs, null);
            return;
        }
        StoredRow<Windowed<K>, A> before = rows.row(session);
        StoredRow<Windowed<K>, A> written = rows.write(session, after, endMs, before);
        current.updates.send(cause.withKey(session).withTimestamp(endMs), after, endMs, before, written);
    }

    @Override
    public void emitPending() {
        if (opened != null) {
            opened.updates.emitPending();
        }
    }

    @Override
    public void close() {
        if (finals != null) {
            finals.close();
        }
    }

    private record Opened<K, A>(
            SessionStore<K, A> store,
            TableUpdates<Windowed<K>, A> updates,
            OperatorClock clock,
            FormerProgress<K> formerTime) {}

    private record ClosedSessions<K, A>(SessionStore<K, A> store, ProcessorContext<Windowed<K>, Change<A>> context)
            implements FinalResults.Rows<K, A> {
        @Override
        public boolean mayClose(long fromMs, long toMs) {
            return true;
        }

        @Override
        public KeyValueIterator<Windowed<K>, A> open(long fromMs, long toMs) {
            return store.findSessions(Math.max(0, fromMs), toMs - 1);
        }

        @Override
        public long closeMs(Window window) {
            return window.end() + 1;
        }

        @Override
        public void emit(KeyValue<Windowed<K>, A> session) {
            context.forward(new Record<>(
                    session.key,
                    new Change<>(session.value, null),
                    session.key.window().end()));
        }
    }
}
