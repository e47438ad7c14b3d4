package io.streamwright.state;

import org.apache.kafka.common.utils.Bytes;

/**
 * Supplies session bytes stores, which the engine wraps with serdes and transactions. Must be thread-safe.
 *
 * <p>{@link Stores} has the built-in suppliers. The store of a custom one receives only committed writes, and is cleared
 * and restored from its changelog at each start.
 *
 * <p>Scans of a custom store are copied to the heap.
 */
public interface SessionBytesStoreSupplier extends StoreSupplier<SessionStore<Bytes, byte[]>> {

    /** Returns the time span of a segment, in ms. Each segment expires as a whole. */
    long segmentIntervalMs();

    /** Returns how long sessions are kept after their end, in ms of stream time. */
    long retentionPeriod();
}
