package io.streamwright.topology;

import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Updates of a table under keys of the owner's choice, which continue on disk if they outgrow the heap. A skip does not undo its changes.
 *
 * <p>Confined to the task's thread.
 */
public interface UpdateMap<K, V> {
    void put(Bytes key, HeldUpdate<K, V> update);

    /** Returns the last update that was put under a key; null if there is none. */
    @Nullable
    HeldUpdate<K, V> get(Bytes key);

    void clear();
}
