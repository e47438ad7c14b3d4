package io.streamwright.state;

import io.streamwright.KeyValue;
import java.io.Closeable;
import java.util.Iterator;

/**
 * An iterator over store entries. Always close it, because it may hold native resources.
 *
 * <p>Use it only on the thread that opened it.
 */
public interface KeyValueIterator<K, V> extends Iterator<KeyValue<K, V>>, Closeable {

    /** Releases the iterator's resources. Idempotent. */
    @Override
    void close();

    /**
     * Returns the key of the next entry without advancing the iterator.
     *
     * @throws java.util.NoSuchElementException if there is none
     */
    K peekNextKey();
}
