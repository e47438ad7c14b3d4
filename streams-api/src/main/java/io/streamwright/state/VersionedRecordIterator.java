package io.streamwright.state;

import java.io.Closeable;
import java.util.Iterator;

/** An iterator over the versions of one key (KIP-968). It must be closed, and is not thread-safe. */
public interface VersionedRecordIterator<V> extends Iterator<VersionedRecord<V>>, Closeable {

    @Override
    void close();
}
