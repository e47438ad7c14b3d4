package io.streamwright.topology;

import io.streamwright.state.ValueAndTimestamp;
import io.streamwright.state.VersionedKeyValueStore;
import org.jspecify.annotations.Nullable;

/**
 * A row of a table in serialized form. It shares nothing with user objects, so operators can keep it while user code
 * changes those. Each read deserializes a new object.
 *
 * @param <K> the table's keys
 * @param <V> the table's values
 */
public interface StoredRow<K, V> {
    /** Returns a map key that is equal for the rows of one store that have the same serialized key. */
    Object id();

    /** Deserializes the key. */
    K key();

    /** Returns false if the key is absent or deleted. */
    boolean exists();

    /** Deserializes the value with its timestamp; null if there is none. */
    @Nullable
    ValueAndTimestamp<V> read();

    /** Deserializes the value; null if there is none. */
    default @Nullable V value() {
        return ValueAndTimestamp.getValueOrNull(read());
    }

    /** For a row written to a versioned store, returns the result of {@link VersionedKeyValueStore#put}. */
    default long validToMs() {
        return VersionedKeyValueStore.PUT_RETURN_CODE_VALID_TO_UNDEFINED;
    }
}
