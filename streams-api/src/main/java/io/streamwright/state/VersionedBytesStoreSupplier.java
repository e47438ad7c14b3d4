package io.streamwright.state;

/**
 * Supplies versioned bytes stores (KIP-889), which the engine wraps with serdes and transactions. Must be thread-safe.
 *
 * <p>{@link Stores} has the built-in suppliers. The store of a custom one receives only committed writes, and is cleared
 * and restored from its changelog at each start.
 *
 * <p>The keys and timestamps of a custom store are indexed on the heap. Without a changelog, it starts empty.
 */
public interface VersionedBytesStoreSupplier extends KeyValueBytesStoreSupplier {

    /** Returns how long older versions are kept, in ms of stream time. */
    long historyRetentionMs();
}
