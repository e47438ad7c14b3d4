package io.streamwright.state;

import org.apache.kafka.common.utils.Bytes;

/**
 * Supplies key-value bytes stores, which the engine wraps with serdes and transactions.
 *
 * <p>{@link Stores} has the built-in suppliers. Custom suppliers are supported and must be thread-safe.
 */
public interface KeyValueBytesStoreSupplier extends StoreSupplier<KeyValueStore<Bytes, byte[]>> {}
