package io.streamwright.kstream;

import io.streamwright.processor.ProcessorContext;
import org.jspecify.annotations.Nullable;

/**
 * A stateful mapping of records.
 *
 * @deprecated no operator accepts it; use {@link KStream#process}
 */
@Deprecated
public interface Transformer<K extends @Nullable Object, V extends @Nullable Object, R extends @Nullable Object> {

    /** Called once, before the first record. */
    void init(ProcessorContext context);

    /** Returns the result for one record. */
    R transform(K key, V value);

    /** Releases resources other than state stores. */
    void close();
}
