package io.streamwright.topology;

import io.streamwright.state.ValueAndTimestamp;
import io.streamwright.state.VersionedKeyValueStore;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A row of a table in serialized form. It shares nothing with user objects, so operators can keep it while user code
 * changes those. Each read of a store's row deserializes a new object.
 *
 * @param <K> the table's keys
 * @param <V> the table's values
 */
public interface StoredRow<K, V> {
    /**
     * Returns the serialized key, including any window, which identifies the row in its store. Compare it by content,
     * and do not modify it.
     */
    byte[] id();

    /** Returns a well-distributed hash of {@link #id}. */
    int idHash();

    /** Returns the serialized key without any window. */
    byte[] serializedKey();

    /** Returns the serialized value without its timestamp and headers; null if there is none. */
    byte @Nullable [] serializedValue();

    /** Returns about the size of the serialized value. */
    default int sizeBytes() {
        byte[] value = serializedValue();
        return value == null ? 0 : value.length;
    }

    /** Returns the same row without a value that it keeps as an object, if its serialized form has that value. */
    default StoredRow<K, V> withoutObject() {
        return this;
    }

    /** Returns the timestamp of a row that exists. */
    default long timestamp() {
        return Objects.requireNonNull(read()).timestamp();
    }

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

    /** Returns whether the store keeps the timestamps with which rows are written. */
    default boolean hasTimestamp() {
        return false;
    }

    /** Returns whether both rows of a store are known to have the same serialized value, whatever their timestamps. */
    default boolean hasValueOf(StoredRow<K, V> other) {
        return false;
    }

    /**
     * For a row written to a versioned store, returns the timestamp of the key's next version, as {@link
     * VersionedKeyValueStore#put} does: -1 if this is the latest, or {@code Long.MIN_VALUE} if the write was too old
     * and ignored. Returns -1 for other rows.
     */
    default long validToMs() {
        return VersionedKeyValueStore.PUT_RETURN_CODE_VALID_TO_UNDEFINED;
    }
}
