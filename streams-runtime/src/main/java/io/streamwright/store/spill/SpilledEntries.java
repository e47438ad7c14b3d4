package io.streamwright.store.spill;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import com.google.common.primitives.Longs;
import io.streamwright.loop.Heartbeat;
import io.streamwright.store.committed.BytesIterator;
import io.streamwright.store.committed.CommittedStorage;
import io.streamwright.store.committed.CommittedStore;
import io.streamwright.store.committed.KeyRange;
import io.streamwright.store.committed.StoreUpdate;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The last entry of each key that a buffer has moved to a temporary database. They can be read by key, or in the order of their writes.
 *
 * <pre>
 * entries:  key        -> serial (8), content
 * order:    serial (8) -> key, also for entries that were replaced since
 * </pre>
 *
 * <p><b>Rule: a reader holds a reference, and the last one to close deletes the database.</b> Reading a closed one would crash the JVM. The
 * creator has the first reference, and each iterator has its own.
 *
 * <p>The task's thread writes. Any thread may read and close.
 */
public final class SpilledEntries implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(SpilledEntries.class);
    private static final String ENTRIES = "entries";
    private static final String ORDER = "order";
    private static final int BATCH_BYTES = 1 << 20;
    private static final int BYTES_PER_ENTRY = 160;

    static final List<String> PARTS = List.of(ENTRIES, ORDER);

    private final CommittedStorage storage;
    private final CommittedStore entries;
    private final CommittedStore order;
    private final Path directory;

    private long lastSerial;

    // Guarded by the monitor.
    private int references = 1;

    SpilledEntries(CommittedStorage storage, Path directory) {
        this.storage = storage;
        this.entries = storage.store(ENTRIES);
        this.order = storage.store(ORDER);
        this.directory = directory;
    }

    /** Adds the entries that {@code source} passes on, as the latest ones. A failure may leave some of them. */
    public void add(Consumer<Writer> source) {
        var writer = new Writer();
        source.accept(writer);
        writer.flush();
    }

    /** Returns the serial of the latest entry. Serials start at 1. */
    public long lastSerial() {
        return lastSerial;
    }

    /** Returns the entry of a key; null if there is none. */
    public @Nullable Entry get(Bytes key) {
        byte[] stored = entries.get(key);
        return stored == null ? null : new Entry(key, stored);
    }

    /** Visits the entries that exist now, oldest first, unless the action replaces them before their turn. */
    public void forEachInOrder(Consumer<Entry> action) {
        try (BytesIterator keys = order.iterate(KeyRange.ALL, true)) {
            for (; keys.isValid(); keys.advance()) {
                Entry entry = get(Bytes.wrap(keys.value()));
                if (entry != null
                        && entry.serial() == Longs.fromByteArray(keys.key().get())) {
                    action.accept(entry);
                }
                Heartbeat.beat();
            }
        }
    }

    /** Visits the entries in the order of their keys, which is faster. */
    public void forEachByKey(Consumer<Entry> action) {
        try (Cursor cursor = iterate(KeyRange.ALL, true)) {
            for (Entry entry = cursor.next(); entry != null; entry = cursor.next()) {
                action.accept(entry);
                Heartbeat.beat();
            }
        }
    }

    /** Opens an iterator, which later writes do not affect. */
    public Cursor iterate(KeyRange range, boolean forward) {
        return new Cursor(entries.iterate(range, forward));
    }

    /** Returns a directory for files that are deleted with the entries. */
    public Path directory() {
        return directory;
    }

    /** Takes another reference, and returns false if the last one is gone. */
    public synchronized boolean retain() {
        if (references == 0) {
            return false;
        }
        references++;
        return true;
    }

    /** Gives up one reference. */
    @Override
    public synchronized void close() {
        if (--references == 0) {
            storage.close();
            delete(directory);
        }
    }

    static void delete(Path directory) {
        try {
            if (Files.exists(directory)) {
                MoreFiles.deleteRecursively(directory, RecursiveDeleteOption.ALLOW_INSECURE);
            }
        } catch (IOException e) {
            LOG.warn("directory={} has temporary files of a transaction, and cannot be deleted", directory, e);
        }
    }

    /** A key with its stored bytes. */
    public record Entry(Bytes key, byte[] stored) {
        public long serial() {
            return Longs.fromByteArray(stored);
        }

        /** Returns the bytes that were added, from the position on. */
        public ByteBuffer content() {
            return ByteBuffer.wrap(stored).position(Long.BYTES);
        }
    }

    /** Writes entries in batches. */
    public final class Writer {
        private final List<Entry> batch = new ArrayList<>();
        private long batchBytes;

        private Writer() {}

        /** Adds an entry, and returns the buffer that the caller must fill with its content before the next call. */
        public ByteBuffer add(Bytes key, int contentBytes) {
            if (batchBytes >= BATCH_BYTES) {
                flush();
            }
            ByteBuffer stored = ByteBuffer.allocate(Long.BYTES + contentBytes).putLong(++lastSerial);
            batch.add(new Entry(key, stored.array()));
            batchBytes += BYTES_PER_ENTRY + key.get().length + contentBytes;
            return stored;
        }

        private void flush() {
            StoreUpdate.Changes byKey = to -> batch.forEach(entry -> to.accept(entry.key, entry.stored));
            StoreUpdate.Changes bySerial = to ->
                    batch.forEach(entry -> to.accept(Bytes.wrap(Longs.toByteArray(entry.serial())), entry.key.get()));
            storage.write(List.of(
                    new StoreUpdate(ENTRIES, StoreUpdate.NO_POSITION, byKey),
                    new StoreUpdate(ORDER, StoreUpdate.NO_POSITION, bySerial)));
            batch.clear();
            batchBytes = 0;
        }
    }

    /** An iterator over a range of keys. Used by one thread at a time. */
    public final class Cursor implements AutoCloseable {
        private final BytesIterator rest;
        private boolean isClosed;

        private Cursor(BytesIterator rest) {
            this.rest = rest;
            var _ = retain(); // the caller has a reference
        }

        /** Returns the next entry; null at the end. */
        public @Nullable Entry next() {
            if (!rest.isValid()) {
                return null;
            }
            var entry = new Entry(rest.key(), rest.value());
            rest.advance();
            return entry;
        }

        @Override
        public void close() {
            if (!isClosed) {
                isClosed = true;
                rest.close();
                SpilledEntries.this.close();
            }
        }
    }
}
