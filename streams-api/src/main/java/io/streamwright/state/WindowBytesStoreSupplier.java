package io.streamwright.state;

import org.apache.kafka.common.utils.Bytes;

/**
 * Supplies window bytes stores, which the engine wraps with serdes and transactions. Must be thread-safe.
 *
 * <p>{@link Stores} has the built-in suppliers. The store of a custom one receives only committed writes, and is cleared
 * and restored from its changelog at each start.
 *
 * <p>Scans of a custom store are copied to the heap, as are windows that a lagging input needs beyond the retention.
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
