package io.streamwright.store.committed;

import java.io.IOException;
import java.nio.file.Path;
import org.apache.kafka.common.utils.Bytes;

/** Writes and reads files of sorted entries, in the format that persistent storage can adopt without reading them. Thread-safe. */
public interface TableFiles {
    /** Creates a file. */
    Writer create(Path file) throws IOException;

    /** Passes a file's entries to {@code receiver}, in key order. */
    void read(Path file, StoreUpdate.Receiver receiver) throws IOException;

    /** Writes one file. Confined to one thread. */
    interface Writer extends AutoCloseable {
        /** Adds an entry, whose key must be greater than the previous one. */
        void add(Bytes key, byte[] value) throws IOException;

        /** Completes the file, which must have an entry. */
        void finish() throws IOException;

        @Override
        void close();
    }
}
