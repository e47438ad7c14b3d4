package io.streamwright.processor;

import io.streamwright.KeyValue;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Restores a store from batches of changelog records. Called on the task's worker thread. */
public interface BatchingStateRestoreCallback extends StateRestoreCallback {

    /**
     * Restores a batch of records, given in changelog order.
     *
     * @param records serialized keys and values; a null value means that the key was deleted
     */
    void restoreAll(Collection<KeyValue<byte[], byte @Nullable []>> records);

    @Override
    default void restore(byte[] key, byte @Nullable [] value) {
        restoreAll(List.of(new KeyValue<byte[], byte @Nullable []>(key, value)));
    }
}
