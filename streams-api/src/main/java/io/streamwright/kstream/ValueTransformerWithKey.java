package io.streamwright.kstream;

import io.streamwright.processor.ProcessorContext;
import org.jspecify.annotations.Nullable;

/**
 * Computes a new value for each table row, with access to the key, state stores and record metadata.
 *
 * <p>Called only by its task's worker thread. Its fields are not transactional: after an abort it is closed and
 * replaced by a new instance. Keep durable state in a store.
 *
 * @param <K> the keys
 * @param <V> the values
 * @param <VR> the new values
 */
public interface ValueTransformerWithKey<
        K extends @Nullable Object, V extends @Nullable Object, VR extends @Nullable Object> {

    /**
     * Initializes the transformer. Called once before the first value, with the stores open.
     *
     * @param context valid until the transformer is closed; does not support forwarding
     */
    void init(ProcessorContext context);

    /**
     * Transforms a value. A row may be passed several times: as a new value, as an old value needed downstream, and for
     * join lookups.
     *
     * @param readOnlyKey must not be modified
     * @param value null if the row is deleted or missing
     * @return the new value, or null to delete the row downstream
     */
    @Nullable
    VR transform(K readOnlyKey, @Nullable V value);

    /** Releases resources other than state stores. Called once. What it writes to stores commits if the task stops or moves cleanly. */
    void close();
}
