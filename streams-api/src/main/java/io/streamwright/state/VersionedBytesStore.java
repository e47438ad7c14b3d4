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

    /** As {@link VersionedKeyValueStore#put(Object, Object, long)}. */
    long put(Bytes key, byte @Nullable [] value, long timestamp);

    /** As {@link VersionedKeyValueStore#get(Object, long)}. */
    byte @Nullable [] get(Bytes key, long asOfTimestamp);

    /** As {@link VersionedKeyValueStore#delete(Object, long)}. */
    byte @Nullable [] delete(Bytes key, long timestamp);

    @Override
    default VersionedBytesStore readOnly(IsolationLevel isolationLevel) {
        return this;
    }
}
