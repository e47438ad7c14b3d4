package io.streamwright.store;

import io.streamwright.topology.StoredRow;
import io.streamwright.topology.Unread;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.utils.Bytes;

/** A store of a table that lists its keys in batches, in an order that survives a restore. Used only on the task's thread. */
public interface ListedKeys<K> {

    /** Returns up to {@code maxKeys} keys from a position on, in ascending order of their positions. The row that reaches {@code maxBytes} is the last. */
    List<Listed<K>> keysFrom(Bytes position, int maxKeys, long maxBytes);

    /** Returns the position that a key has or would have. */
    Bytes positionOf(K key);

    /** Returns whether a key is listed. */
    boolean lists(K key);

    /** Returns false for a supplied store. That may be a hash table without ranges, so each batch takes a scan of all keys. */
    boolean isBuiltIn();

    /**
     * A key that is not deserialized yet.
     *
     * @param row present in a key-value store
     */
    record Listed<K>(Bytes position, Unread<K> key, Optional<StoredRow<K, ?>> row) {
        public Listed(Bytes position, Unread<K> key) {
            this(position, key, Optional.empty());
        }
    }
}
