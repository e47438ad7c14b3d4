package io.streamwright.state;

import org.apache.kafka.common.utils.Bytes;

/**
 * Supplies window bytes stores, which the engine wraps with serdes and transactions. Must be thread-safe.
 *
 * <p>Use the built-in suppliers in {@link Stores}. Custom suppliers are rejected at startup, because their stores
 * cannot be rolled back on an abort.
 */
public interface WindowBytesStoreSupplier extends StoreSupplier<WindowStore<Bytes, byte[]>> {

    /** Returns the time span of a segment, in ms. Each segment expires as a whole. */
    long segmentIntervalMs();

    /** Returns the size of the windows, in ms. */
    long windowSize();

    /** Returns whether a key can have multiple values in one window. */
    boolean retainDuplicates();

    /** Returns how long windows are kept after their start, in ms of stream time. */
    long retentionPeriod();
}
