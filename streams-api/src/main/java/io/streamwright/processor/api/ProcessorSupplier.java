package io.streamwright.processor.api;

import io.streamwright.processor.ConnectedStoreProvider;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Creates processors and optionally declares their stores. Must be thread-safe. */
@FunctionalInterface
public interface ProcessorSupplier<
                KIn extends @Nullable Object,
                VIn extends @Nullable Object,
                KOut extends @Nullable Object,
                VOut extends @Nullable Object>
        extends ConnectedStoreProvider, Supplier<Processor<KIn, VIn, KOut, VOut>> {

    /**
     * Returns a new processor on every call. Each task has its own processor, and replaces it when a transaction
     * aborts.
     */
    @Override
    Processor<KIn, VIn, KOut, VOut> get();
}
