package io.streamwright.processor.api;

import io.streamwright.processor.ConnectedStoreProvider;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Creates fixed-key processors and optionally declares their stores. Must be thread-safe. */
@FunctionalInterface
public interface FixedKeyProcessorSupplier<
                KIn extends @Nullable Object, VIn extends @Nullable Object, VOut extends @Nullable Object>
        extends ConnectedStoreProvider, Supplier<FixedKeyProcessor<KIn, VIn, VOut>> {

    /**
     * Returns a new processor on every call. Each task has its own processor, and replaces it when a transaction
     * aborts.
     */
    @Override
    FixedKeyProcessor<KIn, VIn, VOut> get();
}
