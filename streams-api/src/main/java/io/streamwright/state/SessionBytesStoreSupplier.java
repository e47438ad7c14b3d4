package io.streamwright.state;

import org.apache.kafka.common.utils.Bytes;

/**
 * Supplies session bytes stores, which the engine wraps with serdes and transactions. Must be thread-safe.
 *
 * <p>Use the built-in suppliers in {@link Stores}. Custom suppliers are rejected at startup, because their stores
 * cannot be rolled back on an abort.
 */
public interface SessionBytesStoreSupplier extends StoreSupplier<SessionStore<Bytes, byte[]>> {

    /** Returns the time span of a segment, in ms. Each segment expires as a whole. */
    long segmentIntervalMs();

    /** Returns how long sessions are kept after their end, in ms of stream time. */
    long retentionPeriod();
}
