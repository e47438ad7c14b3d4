package io.streamwright.state;

import io.streamwright.processor.StateStore;
import java.util.Objects;
import org.apache.kafka.common.IsolationLevel;
import org.jspecify.annotations.Nullable;

/**
 * A store that keeps the history of each key's values (KIP-889).
 *
 * <p>A version is valid from its timestamp until the key's next version. The history retention is measured back from
 * the highest timestamp written. Older writes are ignored, and older history cannot be read, but the latest version of
 * a key never expires. Expiry is transactional: an abort brings back the versions that expired during the transaction.
 *
 * <p>Use it only on the task's worker thread.
 */
public interface VersionedKeyValueStore<K, V> extends StateStore {

    /** Returned by {@link #put} if the new version is the latest one of its key. */
    long PUT_RETURN_CODE_VALID_TO_UNDEFINED = -1L;

    /** Returned by {@link #put} if the write was ignored because it is older than the history retention. */
    long PUT_RETURN_CODE_NOT_PUT = Long.MIN_VALUE;

    /**
     * Adds a version of a key, replacing any version with the same timestamp.
     *
     * @param value the value, or null for a tombstone
     * @param timestamp the time from which the version is valid, in ms since the epoch
     * @return the timestamp of the next version; {@link #PUT_RETURN_CODE_VALID_TO_UNDEFINED} if there is none; {@link
     *     #PUT_RETURN_CODE_NOT_PUT} if the write was ignored
     * @throws NullPointerException if the key is null
     * @throws IllegalArgumentException if the timestamp is negative
     */
    long put(K key, @Nullable V value, long timestamp);

    /**
     * Deletes a key from the given timestamp until its next version.
     *
     * @param timestamp in ms since the epoch; the call is ignored if this is older than the history retention
     * @return the version that was valid at the timestamp, or null if there was none or the call was ignored
     * @throws NullPointerException if the key is null
     * @throws IllegalArgumentException if the timestamp is negative
     */
    @Nullable
    VersionedRecord<V> delete(K key, long timestamp);

    /**
     * Returns the newest version of a key.
     *
     * @return null if there is none, or if the newest version is a deletion
     * @throws NullPointerException if the key is null
     */
    @Nullable
    VersionedRecord<V> get(K key);

    /**
     * Returns the version of a key that was valid at the given time. For times older than the history retention, only
     * the key's latest version is considered.
     *
     * @param asOfTimestamp in ms since the epoch
     * @return null if no version is found
     * @throws NullPointerException if the key is null
     */
    @Nullable
    VersionedRecord<V> get(K key, long asOfTimestamp);

    /**
     * Returns this store, regardless of the isolation level (KIP-892). Interactive queries always see only committed
     * data, and processors always see their own writes.
     */
    default VersionedKeyValueStore<K, V> readOnly(IsolationLevel isolationLevel) {
        Objects.requireNonNull(isolationLevel, "isolationLevel cannot be null");
        return this;
    }
}
