package io.streamwright.processor;

import org.jspecify.annotations.Nullable;

/** Restores a store from its changelog, one record at a time. Called on the task's worker thread. */
@FunctionalInterface
public interface StateRestoreCallback {

    /**
     * Restores one changelog record.
     *
     * @param key the serialized key
     * @param value the serialized value; null if the key was deleted
     */
    void restore(byte[] key, byte @Nullable [] value);
}
