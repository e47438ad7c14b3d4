package io.streamwright.dsl.operator.transform;

import static java.util.Objects.requireNonNull;

import io.streamwright.dsl.operator.transform.TransformerContext.CurrentRecord;
import io.streamwright.kstream.ValueTransformerWithKey;
import io.streamwright.kstream.ValueTransformerWithKeySupplier;
import io.streamwright.processor.api.ProcessingContext;
import org.jspecify.annotations.Nullable;

/**
 * Owns the instance of a user's value transformer in one operator. An operator is closed within its task's last transaction, and may
 * still get an update then, which a new instance takes.
 *
 * <p>Confined to the task's thread.
 */
final class RunningTransformer<K extends @Nullable Object, V, VOut> {
    private final ValueTransformerWithKeySupplier<? super K, ? super V, ? extends VOut> supplier;
    private @Nullable ValueTransformerWithKey<? super K, ? super V, ? extends VOut> instance;
    private @Nullable TransformerContext view;

    RunningTransformer(ValueTransformerWithKeySupplier<? super K, ? super V, ? extends VOut> supplier) {
        this.supplier = supplier;
        instance();
    }

    private ValueTransformerWithKey<? super K, ? super V, ? extends VOut> instance() {
        if (instance == null) {
            instance = requireNonNull(supplier.get(), "transformer of a supplier");
            if (view != null) {
                view.init(instance);
            }
        }
        return instance;
    }

    void init(ProcessingContext context) {
        var first = instance();
        view = new TransformerContext(context);
        view.init(first);
    }

    @Nullable
    VOut transform(CurrentRecord work, K key, @Nullable V value) {
        return requireNonNull(view, "context of a transformer").<K, V, VOut>transform(instance(), work, key, value);
    }

    void close() {
        var closing = instance;
        instance = null;
        if (closing != null) {
            closing.close();
        }
    }
}
