package io.streamwright.state;

import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * A versioned bytes store (KIP-889). Returned values are prefixed with their 8-byte timestamp.
 *
 * <p>Use it only on the task's worker thread.
 */
public interface VersionedBytesStore extends KeyValueStore<Bytes, byte[]>, TimestampedBytesStore {

    /**
     * Adds a version of a key that is valid from {@code timestamp}, in ms since the epoch. A null value is a tombstone.
     *
     * @return the timestamp of the key's next version; -1 if there is none; {@code Long.MIN_VALUE} if the write was
     *     ignored because it is older than the history retention
     * @see VersionedKeyValueStore#put(Object, Object, long)
     */
    long put(Bytes key, byte @Nullable [] value, long timestamp);

    /**
     * Returns the value that a key had at {@code asOfTimestamp}, in ms since the epoch, or null if none is found. The
     * value is prefixed with its 8-byte timestamp.
     *
     * @see VersionedKeyValueStore#get(Object, long)
     */
    byte @Nullable [] get(Bytes key, long asOfTimestamp);

    /**
     * Deletes a key from {@code timestamp}, in ms since the epoch, until its next version.
     *
     * @return the value that was valid at that time, prefixed with its 8-byte timestamp; null if there was none or the
     *     time is older than the history retention
     * @see VersionedKeyValueStore#delete(Object, long)
     */
    byte @Nullable [] delete(Bytes key, long timestamp);

    @Override
    default VersionedBytesStore readOnly(IsolationLevel isolationLevel) {
        return this;
    }
}
