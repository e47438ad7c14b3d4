package io.streamwright.kstream;

import io.streamwright.processor.ConnectedStoreProvider;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Creates a {@link Transformer} for each task.
 *
 * @deprecated no operator accepts it; use {@link KStream#process}
 */
@Deprecated
@FunctionalInterface
public interface TransformerSupplier<K extends @Nullable Object, V extends @Nullable Object, R extends @Nullable Object>
        extends ConnectedStoreProvider, Supplier<Transformer<K, V, R>> {

    @Override
    Transformer<K, V, R> get();
}
