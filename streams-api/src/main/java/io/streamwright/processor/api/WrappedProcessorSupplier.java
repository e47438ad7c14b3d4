package io.streamwright.processor.api;

import org.jspecify.annotations.Nullable;

/**
 * The supplier that a {@link ProcessorWrapper} substitutes for the original one (KIP-1112).
 *
 * <p>The topology calls {@link #stores} only on this supplier, so it must return any stores of the original supplier
 * that are still needed.
 */
@FunctionalInterface
public interface WrappedProcessorSupplier<
                KIn extends @Nullable Object,
                VIn extends @Nullable Object,
                KOut extends @Nullable Object,
                VOut extends @Nullable Object>
        extends ProcessorSupplier<KIn, VIn, KOut, VOut> {}
