package io.streamwright.state;

/**
 * Supplies versioned bytes stores (KIP-889), which the engine wraps with serdes and transactions. Must be thread-safe.
 *
 * <p>Use the built-in suppliers in {@link Stores}. Custom suppliers are rejected at startup, because their stores
 * cannot be rolled back on an abort.
 */
public interface VersionedBytesStoreSupplier extends KeyValueBytesStoreSupplier {

    /** Returns how long older versions are kept, in ms of stream time. */
    long historyRetentionMs();
}
