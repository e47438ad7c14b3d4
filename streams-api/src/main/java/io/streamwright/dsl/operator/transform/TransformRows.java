package io.streamwright.dsl.operator.transform;

import io.streamwright.dsl.operator.RowOperation;
import io.streamwright.dsl.operator.transform.TransformerContext.CurrentRecord;
import io.streamwright.kstream.ValueTransformerWithKeySupplier;
import io.streamwright.processor.StateStore;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.state.StoreBuilder;
import io.streamwright.state.ValueAndTimestamp;
import io.streamwright.topology.OperatorNotes;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies a user's value transformer to the rows that a join looks up. Each join processor has its own transformer,
 * which receives a null value for a missing row, as it does for a tombstone.
 */
public final class TransformRows<K extends @Nullable Object, V, VOut> implements RowOperation<K, V, VOut> {
    private static final long UNKNOWN_MS = -1;

    private final ValueTransformerWithKeySupplier<? super K, ? super V, ? extends VOut> supplier;
    private final Set<String> stores;

    /** One for each task, which its instance of a store identifies. */
    private final Map<StateStore, RepeatedCalls> calls = Collections.synchronizedMap(new WeakHashMap<>());

    /** Creates the operation. {@code connected} names stores in addition to those that the supplier declares. */
    public TransformRows(
            ValueTransformerWithKeySupplier<? super K, ? super V, ? extends VOut> supplier, List<String> connected) {
        this.supplier = supplier;
        Set<String> names = new LinkedHashSet<>(connected);
        Set<StoreBuilder<?>> brought = supplier.stores();
        if (brought != null) {
            brought.forEach(builder -> names.add(builder.name()));
        }
        this.stores = Set.copyOf(names);
    }

    @Override
    public Set<String> stores() {
        return stores;
    }

    /** Returns the calls of all of a task's transformers; null if they have no stores. */
    @Nullable
    RepeatedCalls callsIn(ProcessorContext<?, ?> context) {
        return stores.isEmpty()
                ? null
                : calls.computeIfAbsent(
                        OperatorNotes.of(context).taskStore(stores.iterator().next()), _ -> new RepeatedCalls(stores));
    }

    @Override
    public RowOperation<K, V, VOut> forStoring() {
        return new RowOperation<>() {
            @Override
            public Set<String> stores() {
                return stores;
            }

            @Override
            public Opened<K, V, VOut> open(ProcessorContext<?, ?> context) {
                return start(context, null);
            }
        };
    }

    @Override
    public Opened<K, V, VOut> open(ProcessorContext<?, ?> context) {
        return start(context, callsIn(context));
    }

    private Opened<K, V, VOut> start(ProcessorContext<?, ?> context, @Nullable RepeatedCalls repeats) {
        var transformer = new RunningTransformer<K, V, VOut>(supplier);
        transformer.init(context);
        if (repeats != null) {
            repeats.expectRepeats();
        }
        return new Opened<>() {
            @Override
            public @Nullable ValueAndTimestamp<VOut> of(K key, @Nullable ValueAndTimestamp<V> row) {
                long timestampMs = row == null ? UNKNOWN_MS : row.timestamp();
                V input = ValueAndTimestamp.getValueOrNull(row);
                Supplier<@Nullable VOut> transform =
                        () -> transformer.transform(CurrentRecord.withoutRecord(timestampMs), key, input);
                if (repeats == null) {
                    return ValueAndTimestamp.make(transform.get(), timestampMs);
                }
                RepeatedCalls.Call earlier = repeats.last(key);
                VOut value = repeats.call(OperatorNotes.of(context), key, input, timestampMs, transform);
                repeats.checkLookup(earlier, input, timestampMs, value, transform);
                return ValueAndTimestamp.make(value, timestampMs);
            }

            @Override
            public void close() {
                transformer.close();
            }
        };
    }
}
