package io.streamwright.state;

import io.streamwright.processor.api.ReadOnlyRecord;
import java.io.Closeable;
import java.util.Iterator;

/** An iterator over read-only records. It must be closed, and is not thread-safe. */
public interface ReadOnlyRecordIterator<K, V> extends Iterator<ReadOnlyRecord<K, V>>, Closeable {

    @Override
    void close();
}
