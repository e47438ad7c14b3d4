package io.streamwright.state;

import java.util.Objects;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/** A read-only view of a key-value store. Entries are ordered by serialized key, compared as unsigned bytes. */
public interface ReadOnlyKeyValueStore<K, V> {

    /**
     * Returns the value of a key.
     *
     * @return null if there is none
     * @throws io.streamwright.errors.InvalidStateStoreException if the store is not open
     */
    @Nullable
    V get(K key);

    /**
     * Returns the entries in an inclusive key range, in ascending order. A null bound leaves that end open.
     *
     * @throws io.streamwright.errors.InvalidStateStoreException if the store is not open
     */
    KeyValueIterator<K, V> range(@Nullable K from, @Nullable K to);

    /**
     * Returns the entries in an inclusive key range, in descending order.
     *
     * @param from the lower bound, or null for none
     * @param to the upper bound, at which iteration starts, or null for none
     * @throws io.streamwright.errors.InvalidStateStoreException if the store is not open
     * @throws UnsupportedOperationException if the store does not support reverse iteration
     */
    default KeyValueIterator<K, V> reverseRange(@Nullable K from, @Nullable K to) {
        throw new UnsupportedOperationException(getClass().getName() + " cannot walk backwards");
    }

    /**
     * Returns all entries in ascending order.
     *
     * @throws io.streamwright.errors.InvalidStateStoreException if the store is not open
     */
    KeyValueIterator<K, V> all();

    /**
     * Returns all entries in descending order.
     *
     * @throws io.streamwright.errors.InvalidStateStoreException if the store is not open
     * @throws UnsupportedOperationException if the store does not support reverse iteration
     */
    default KeyValueIterator<K, V> reverseAll() {
        throw new UnsupportedOperationException(getClass().getName() + " cannot walk backwards");
    }

    /**
     * Returns the entries whose serialized keys start with the serialized prefix, in ascending order.
     *
     * @throws io.streamwright.errors.InvalidStateStoreException if the store is not open
     * @throws UnsupportedOperationException if the store does not support prefix scans
     */
    default <PS extends Serializer<P>, P> KeyValueIterator<K, V> prefixScan(P prefix, PS prefixKeySerializer) {
        throw new UnsupportedOperationException(getClass().getName() + " cannot look for prefixes");
    }

    /**
     * Returns the approximate number of entries.
     *
     * @throws io.streamwright.errors.InvalidStateStoreException if the store is not open
     */
    long approximateNumEntries();

    /**
     * Returns this store, regardless of the isolation level (KIP-892). Interactive queries always see only committed
     * data, and processors always see their own writes.
     */
    default ReadOnlyKeyValueStore<K, V> readOnly(IsolationLevel isolationLevel) {
        Objects.requireNonNull(isolationLevel, "isolationLevel cannot be null");
        return this;
    }
}
