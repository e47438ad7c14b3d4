package io.streamwright.store.committed;

import org.apache.kafka.common.utils.Bytes;

/**
 * A cursor over serialized entries.
 *
 * <p>Confined to the task's thread.
 */
public interface BytesIterator extends AutoCloseable {

    /** Returns whether there is a current entry. If not, only {@link #close} may be called. */
    boolean isValid();

    /** Returns the current key. */
    Bytes key();

    /** Returns the current value. */
    byte[] value();

    /** Moves to the next entry. */
    void advance();

    @Override
    void close();
}
