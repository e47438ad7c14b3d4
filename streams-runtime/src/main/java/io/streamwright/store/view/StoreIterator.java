package io.streamwright.store.view;

import io.streamwright.store.committed.BytesIterator;

/**
 * An iterator over serialized entries that is released, at the latest, when its store closes.
 *
 * <p>Owner: the thread that opened it.
 */
public interface StoreIterator extends BytesIterator {

    boolean isClosed();
}
