package io.streamwright.state;

/**
 * An iterator over the windows of one key. Its keys are window start times, in ms since the epoch.
 *
 * <p>It must be closed. Use it only on the thread that opened it.
 */
public interface WindowStoreIterator<V> extends KeyValueIterator<Long, V> {

    @Override
    void close();
}
