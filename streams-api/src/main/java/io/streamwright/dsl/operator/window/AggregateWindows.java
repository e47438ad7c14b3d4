package io.streamwright.dsl.operator.window;

import com.google.common.math.LongMath;
import io.streamwright.dsl.operator.AggregateStep;
import io.streamwright.dsl.operator.Change;
import io.streamwright.dsl.operator.Clocks;
import io.streamwright.dsl.operator.DroppedRecords;
import io.streamwright.dsl.operator.TableRole;
import io.streamwright.kstream.EmitStrategy;
import io.streamwright.kstream.Windowed;
import io.streamwright.processor.api.ContextualProcessor;
import io.streamwright.processor.api.EmitOnCommit;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.ProcessorSupplier;
import io.streamwright.processor.api.Record;
import io.streamwright.state.ValueAndTimestamp;
import io.streamwright.topology.ExpiringStore;
import io.streamwright.topology.FormerProgress;
import io.streamwright.topology.OperatorClock;
import io.streamwright.topology.OperatorNotes;
import io.streamwright.topology.Undoable;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds each record to its key's aggregate in every window that contains its timestamp.
 *
 * <p>Confined to the task's thread.
 */
public final class AggregateWindows<K, V extends @Nullable Object, A>
        extends ContextualProcessor<@Nullable K, V, Windowed<K>, Change<A>> implements EmitOnCommit, Undoable {
    private static final Logger logger = LoggerFactory.getLogger(AggregateWindows.class);

    private final Windowing windowing;
    private final EmitStrategy.StrategyType emission;
    private final AggregateStep<K, V, A> adding;
    private final TableRole role;
    private @Nullable WindowRows<K, V, A> rows;
    private @Nullable OperatorClock clock;
    private FormerProgress<K> formerTime = FormerProgress.none();
    /** Null unless this is a count in hopping windows whose writes may wait for the commit. */
    private @Nullable SliceCounts<K, V> slices;

    /** Emits each window's final result when it closes; null if results are emitted on every update. */
    private @Nullable FinalResults<K, ValueAndTimestamp<A>> finals;

    private AggregateWindows(
            Windowing windowing, EmitStrategy.StrategyType emission, AggregateStep<K, V, A> adding, TableRole role) {
        this.windowing = windowing;
        this.emission = emission;
        this.adding = adding;
        this.role = role;
    }

    @SuppressWarnings("NullAway") // it ignores the supplier's type arguments in a lambda
    public static <K, V extends @Nullable Object, A>
            ProcessorSupplier<@Nullable K, V, Windowed<K>, Change<A>> aggregating(
                    Windowing windowing, EmitStrategy emission, AggregateStep<K, V, A> adding, TableRole role) {
        return () -> new AggregateWindows<>(windowing, emission.type(), adding, role);
    }

    @Override
    public void init(ProcessorContext<Windowed<K>, Change<A>> context) {
        super.init(context);
        rows = new WindowRows<>(context, role, windowing, adding, emission);
        slices = slicesOf(rows, OperatorNotes.of(context));
        String store = rows.store().name();
        formerTime = OperatorNotes.of(context).formerProgress(store, FormerProgress.TIME);
        boolean emitsFinal = emission == EmitStrategy.StrategyType.ON_WINDOW_CLOSE;
        clock = Clocks.open(
                context,
                store,
                StreamTime.in(rows.store()),
                timeMs -> emitsFinal ? windowing.firstStartEndingAfter(timeMs - windowing.graceMs() - 1) : timeMs,
                this::emitClosed);
        if (emitsFinal) {
            clock.holdsResultsUntil(
                    newestMs -> LongMath.saturatedAdd(windowing.lastEndMs(newestMs), windowing.graceMs()));
        }
        finals = emitsFinal ? FinalResults.open(context, role, rows.store(), clock, rows.closed()) : null;
    }

    @SuppressWarnings("unchecked") // a count's aggregate is a Long
    private @Nullable SliceCounts<K, V> slicesOf(WindowRows<K, V, A> all, OperatorNotes notes) {
        boolean mayWait = adding instanceof AggregateStep.Counting<?, ?>
                && all.isCached()
                && role.unforwarded().isEmpty()
                && !notes.sharesStore(all.store().name());
        return windowing
                .timeWindows()
                .filter(windows -> mayWait && windows.advanceMs < windows.sizeMs)
                .map(hopping -> new SliceCounts<>(
                        hopping, (WindowRows<K, V, Long>) all, ((AggregateStep.Counting<K, V>) adding).weight(), notes))
                .orElse(null);
    }

    @Override
    public boolean isUndoable() {
        return slices == null && windowing.isUniform();
    }

    @Override
    public void process(Record<@Nullable K, V> record) {
        K key = record.key();
        String refusal = windowing.refusalOf(record);
        if (key == null || refusal != null) {
            DroppedRecords.report(logger, context(), Objects.requireNonNullElse(refusal, "the record has no key"));
            return;
        }
        WindowRows<K, V, A> current = Objects.requireNonNull(rows, "store of an aggregation");
        long timeMs = Objects.requireNonNull(clock).observe(record.timestamp());
        long keyTimeMs = formerTime.of(key, timeMs);
        if (slices != null && slices.hold(key, record, keyTimeMs)) {
            return;
        }
        long closeMs = timeMs - windowing.graceMs();
        emitClosed(); // before the record is stored, which may expire the closed windows
        if (!windowing.isUniform() && current.store() instanceof ExpiringStore store) {
            // The retention is derived from the nominal size, which a window may exceed.
            store.retainFrom(current.store().name(), windowing.firstStartEndingAfter(closeMs));
        }
        windowing.add(record.withKey(key), current, keyTimeMs - windowing.graceMs());
    }

    @Override
    public void emitPending() {
        try {
            if (slices != null) {
                slices.addToWindows();
            }
        } finally {
            if (rows != null) {
                rows.emitPending();
            }
        }
    }

    private void emitClosed() {
        if (finals != null) {
            finals.emitUpTo(Objects.requireNonNull(clock).timeMs() - windowing.graceMs());
        }
    }

    @Override
    public void close() {
        if (finals != null) {
            finals.close();
        }
    }
}
