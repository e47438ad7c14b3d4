package io.streamwright.dsl.operator.transform;

import io.streamwright.dsl.operator.Change;
import io.streamwright.dsl.operator.ReceivedKeys;
import io.streamwright.dsl.operator.TableProcessor;
import io.streamwright.dsl.operator.TableRole;
import io.streamwright.dsl.operator.transform.TransformerContext.CurrentRecord;
import io.streamwright.kstream.ValueTransformerWithKeySupplier;
import io.streamwright.processor.api.Processor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.ProcessorSupplier;
import io.streamwright.processor.api.Record;
import io.streamwright.state.StoreBuilder;
import io.streamwright.topology.OperatorNotes;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Implements {@code KTable.transformValues}. The transformer also receives tombstones.
 *
 * <p>If the result is not materialized and old values are needed, the old value is transformed too, after the new one.
 *
 * <p>Confined to the task's thread.
 */
public final class TransformTableValues<K, V, VOut> extends TableProcessor<K, Change<V>, K, VOut> {
    private final RunningTransformer<K, V, VOut> transformer;
    private final TransformRows<?, ?, ?> rows;

    /** Null if the table is materialized, or the transformer has no stores. */
    private @Nullable RepeatedCalls repeats;

    private ReceivedKeys received = ReceivedKeys.NONE;

    private TransformTableValues(
            ValueTransformerWithKeySupplier<? super K, ? super V, ? extends VOut> supplier,
            TransformRows<?, ?, ?> rows,
            TableRole role) {
        super(role);
        this.rows = rows;
        this.transformer = new RunningTransformer<K, V, VOut>(supplier);
    }

    /** Returns a processor supplier that declares the same stores as the transformer supplier. */
    public static <K, V, VOut> ProcessorSupplier<K, Change<V>, K, Change<VOut>> with(
            ValueTransformerWithKeySupplier<? super K, ? super V, ? extends VOut> supplier,
            TransformRows<?, ?, ?> rows,
            TableRole role) {
        return new ProcessorSupplier<>() {
            @Override
            public Processor<K, Change<V>, K, Change<VOut>> get() {
                return new TransformTableValues<K, V, VOut>(supplier, rows, role);
            }

            @Override
            public @Nullable Set<StoreBuilder<?>> stores() {
                return supplier.stores();
            }
        };
    }

    @Override
    public void init(ProcessorContext<K, Change<VOut>> context) {
        super.init(context);
        transformer.init(context);
        received = ReceivedKeys.in(OperatorNotes.of(context).rowMemory());
        repeats = table == null ? rows.callsIn(context) : null;
        if (repeats != null) {
            repeats.clear();
            if (role.sendsOldValues()) {
                repeats.expectRepeats();
            }
        }
    }

    @Override
    public boolean isUndoable() {
        return false;
    }

    @Override
    public void process(Record<K, Change<V>> update) {
        Record<K, Change<V>> record = received.take(update);
        Change<V> change = record.value();
        if (change.isCheck()) {
            if (rows.stores().isEmpty()) { // one more call could change the state
                takeCheck(record, change.newValue());
            }
            return;
        }
        if (table != null) {
            table.update(record, transformed(record, change.newValue()));
            return;
        }
        RepeatedCalls.Call earlier = repeats == null ? null : repeats.last(record.key());
        VOut newValue = repeats == null
                ? transformed(record, change.newValue())
                : repeats.<VOut>call(
                        OperatorNotes.of(context()),
                        record.key(),
                        change.newValue(),
                        record.timestamp(),
                        () -> transformed(record, change.newValue()));
        VOut oldValue = role.sendsOldValues() ? transformed(record, change.oldValue()) : null;
        if (repeats != null && role.sendsOldValues()) {
            repeats.checkOldValue(earlier, change.oldValue(), oldValue);
        }
        context().forward(record.withValue(new Change<>(newValue, oldValue, change.latest())));
    }

    /** A transformer that gets no old values may never have seen a null. So it gets none for a row that no store has. */
    private void takeCheck(Record<K, ?> check, @Nullable V value) {
        if (value != null) {
            check(check, transformed(check, value));
        } else if (mayHaveResult(check) && transformed(check, null) == null) {
            check(check, null); // any other result would make a row of a tombstone that was never sent
        }
    }

    private boolean mayHaveResult(Record<K, ?> check) {
        return table != null
                ? table.has(check)
                : role.sendsOldValues() || role.checked().anyStoreHas(context(), check.key());
    }

    private @Nullable VOut transformed(Record<K, ?> record, @Nullable V value) {
        CurrentRecord work = new CurrentRecord(
                record.timestamp(), record.headers(), context().recordMetadata());
        return transformer.transform(work, record.key(), value);
    }

    @Override
    public void close() {
        transformer.close();
    }
}
