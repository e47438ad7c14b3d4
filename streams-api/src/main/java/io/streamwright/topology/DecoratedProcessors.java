package io.streamwright.topology;

import io.streamwright.processor.api.EmitOnCommit;
import io.streamwright.processor.api.FixedKeyProcessor;
import io.streamwright.processor.api.FixedKeyProcessorSupplier;
import io.streamwright.processor.api.Processor;
import io.streamwright.processor.api.ProcessorSupplier;
import io.streamwright.processor.api.ProcessorWrapper;
import io.streamwright.state.StoreBuilder;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Finds the {@link EmitOnCommit} processors behind the decorators of a {@link ProcessorWrapper}, which would otherwise
 * never emit. The wrapper gets a supplier that notes each processor on the thread that asks for it.
 *
 * <p>Thread-safe.
 */
public final class DecoratedProcessors {
    private static final ThreadLocal<@Nullable List<EmitOnCommit>> CREATED = new ThreadLocal<>();

    private DecoratedProcessors() {}

    /**
     * Sets where the {@link EmitOnCommit} processors go that the calling thread creates from now on. A decorator can
     * create one at any time, so a task calls this whenever it enters or leaves a node.
     *
     * @param created null if no decorated node is running
     */
    public static void collectIn(@Nullable List<EmitOnCommit> created) {
        CREATED.set(created);
    }

    /** Returns the supplier to pass to a wrapper if {@link #mayBeHidden} is true. */
    static <K, V, KOut, VOut> ProcessorSupplier<K, V, KOut, VOut> noting(ProcessorSupplier<K, V, KOut, VOut> supplier) {
        return new ProcessorSupplier<>() {
            @Override
            public Processor<K, V, KOut, VOut> get() {
                return noted(supplier.get());
            }

            @Override
            public @Nullable Set<StoreBuilder<?>> stores() {
                return supplier.stores();
            }
        };
    }

    static <K, V, VOut> FixedKeyProcessorSupplier<K, V, VOut> notingFixedKey(
            FixedKeyProcessorSupplier<K, V, VOut> supplier) {
        return new FixedKeyProcessorSupplier<>() {
            @Override
            public FixedKeyProcessor<K, V, VOut> get() {
                return noted(supplier.get());
            }

            @Override
            public @Nullable Set<StoreBuilder<?>> stores() {
                return supplier.stores();
            }
        };
    }

    static boolean mayBeHidden(Supplier<?> supplier, ProcessorWrapper wrapper) {
        return !(wrapper instanceof UnwrappedProcessors) && supplier.get() instanceof EmitOnCommit;
    }

    private static <P> P noted(P processor) {
        List<EmitOnCommit> created = CREATED.get();
        if (created != null && processor instanceof EmitOnCommit holder) {
            created.add(holder);
        }
        return processor;
    }
}
