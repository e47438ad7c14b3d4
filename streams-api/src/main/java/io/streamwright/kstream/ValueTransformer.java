package io.streamwright.kstream;

import io.streamwright.processor.ProcessorContext;
import org.jspecify.annotations.Nullable;

/**
 * A stateful mapping of values.
 *
 * @deprecated no operator accepts it; use {@link KStream#processValues}
 */
@Deprecated
public interface ValueTransformer<V extends @Nullable Object, VR extends @Nullable Object> {

    /** Called once, before the first record. */
    void init(ProcessorContext context);

    /** Returns the result for one record. */
    VR transform(V value);

    /** Releases resources other than state stores. */
    void close();
}
