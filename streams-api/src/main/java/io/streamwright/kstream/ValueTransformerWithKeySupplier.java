package io.streamwright.kstream;

import io.streamwright.processor.ConnectedStoreProvider;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Creates transformers and optionally provides their stores (KIP-401).
 *
 * <p>Must be thread-safe: any worker thread may call it.
 *
 * @param <K> the keys
 * @param <V> the values
 * @param <VR> the new values
 */
@FunctionalInterface
public interface ValueTransformerWithKeySupplier<
                K extends @Nullable Object, V extends @Nullable Object, VR extends @Nullable Object>
        extends ConnectedStoreProvider, Supplier<ValueTransformerWithKey<K, V, VR>> {

    /**
     * Returns a new transformer on every call. It is called for each task, again after each aborted transaction, and
     * for each join that computes rows of the transformed table on lookup.
     */
    @Override
    ValueTransformerWithKey<K, V, VR> get();
}
