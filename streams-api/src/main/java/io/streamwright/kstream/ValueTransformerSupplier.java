package io.streamwright.kstream;

import io.streamwright.processor.ConnectedStoreProvider;
import org.jspecify.annotations.Nullable;

/**
 * Creates a {@link ValueTransformer} for each task.
 *
 * @deprecated no operator accepts it; use {@link KStream#processValues}
 */
@Deprecated
@FunctionalInterface
public interface ValueTransformerSupplier<V extends @Nullable Object, VR extends @Nullable Object>
        extends ConnectedStoreProvider {

    /** Returns a new transformer. */
    ValueTransformer<V, VR> get();
}
