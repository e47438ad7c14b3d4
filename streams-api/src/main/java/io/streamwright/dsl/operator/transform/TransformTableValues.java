package io.streamwright.dsl.operator.transform;

import static java.util.Objects.requireNonNull;

import io.streamwright.dsl.operator.Change;
import io.streamwright.dsl.operator.TableProcessor;
import io.streamwright.dsl.operator.TableRole;
import io.streamwright.dsl.operator.transform.TransformerContext.CurrentRecord;
import io.streamwright.kstream.ValueTransformerWithKey;
import io.streamwright.kstream.ValueTransformerWithKeySupplier;
import io.streamwright.processor.api.Processor;
import io.streamwright.processor.api.ProcessorContext;
import io.streamwright.processor.api.ProcessorSupplier;
import io.streamwright.processor.api.Record;
import io.streamwright.state.StoreBuilder;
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
    private final ValueTransformerWithKey<? super K, ? super V, ? extends VOut> transformer;
    private @Nullable TransformerContext view;

    private TransformTableValues(
            ValueTransformerWithKey<? super K, ? super V, ? extends VOut> transformer, TableRole role) {
        super(role);
        this.transformer = requireNonNull(transformer, "transformer of a supplier");
    }

    /** Returns a processor supplier that declares the same stores as the transformer supplier. */
    public static <K, V, VOut> ProcessorSupplier<K, Change<V>, K, Change<VOut>> with(
            ValueTransformerWithKeySupplier<? super K, ? super V, ? extends VOut> supplier, TableRole role) {
        return new ProcessorSupplier<>() {
            @Override
            public Processor<K, Change<V>, K, Change<VOut>> get() {
                return new TransformTableValues<K, V, VOut>(supplier.get(), role);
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
        view = new TransformerContext(context);
        transformer.init(view);
    }

    @Override
    public void process(Record<K, Change<V>> record) {
        VOut newValue = transformed(record, record.value().newValue());

        if (table == null) {
            VOut oldValue =
                    role.sendsOldValues() ? transformed(record, record.value().oldValue()) : null;
            context()
                    .forward(record.withValue(
                            new Change<>(newValue, oldValue, record.value().latest())));
        } else {
            table.update(record, newValue);
        }
    }

    private @Nullable VOut transformed(Record<K, ?> record, @Nullable V value) {
        CurrentRecord work = new CurrentRecord(
                record.timestamp(), record.headers(), context().recordMetadata());
        return requireNonNull(view, "context of a transformer")
                .<K, V, VOut>transform(transformer, work, record.key(), value);
    }

    @Override
    public void close() {
        transformer.close();
    }
}
