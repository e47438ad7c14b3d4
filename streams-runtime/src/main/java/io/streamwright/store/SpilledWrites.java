package io.streamwright.store;

import io.streamwright.errors.StreamsRebalancingException;
import io.streamwright.log.LogRecord;
import io.streamwright.store.PackedWrites.Change;
import io.streamwright.store.committed.BytesIterator;
import io.streamwright.store.committed.CommittedSnapshot;
import io.streamwright.store.committed.HeaderBytes;
import io.streamwright.store.committed.KeyRange;
import io.streamwright.store.committed.StoreUpdate;
import io.streamwright.store.spill.SpilledEntries;
import io.streamwright.store.view.CommitInFlight;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * The writes that an {@link Overlay} has moved to disk.
 *
 * <pre>
 * content of an entry:  length of the value or -1 for a deletion (4), value, timestamp (8), undoes an insert (1), headers if there are any
 * </pre>
 *
 * <p>Confined to the task's thread. Once the overlay is sealed, queries may use it as the writes of a commit in flight.
 */
final class SpilledWrites implements CommitInFlight.Writes, SnapshotAfterWrites.Writes {
    private static final int DELETION = -1;
    private static final int FIXED_BYTES = Integer.BYTES + Long.BYTES + 1;
    private static final byte[] NOTHING = {};

    private final SpilledEntries entries;

    SpilledWrites(SpilledEntries entries) {
        this.entries = entries;
    }

    /** Adds the writes that {@code source} passes on, oldest first. */
    void add(Consumer<Consumer<StoreWrite>> source) {
        entries.add(writer -> source.accept(write -> encode(write, writer)));
    }

    private static void encode(StoreWrite write, SpilledEntries.Writer writer) {
        byte[] value = write.value() == null ? NOTHING : write.value();
        byte[] headers = write.headersOfDeletion().length == 0
                ? NOTHING
                : HeaderBytes.before(write.headersOfDeletion(), NOTHING);
        writer.add(Bytes.wrap(write.key()), FIXED_BYTES + value.length + headers.length)
                .putInt(write.value() == null ? DELETION : value.length)
                .put(value)
                .putLong(write.timestamp())
                .put((byte) (write.undoesInsert() ? 1 : 0))
                .put(headers);
    }

    private static Change changeOf(SpilledEntries.Entry entry) {
        ByteBuffer content = entry.content();
        int length = content.getInt();
        return new Change(entry.key(), length == DELETION ? null : entry.stored(), content.position(), length);
    }

    private static StoreWrite writeOf(SpilledEntries.Entry entry) {
        Change change = changeOf(entry);
        ByteBuffer rest = entry.content().position(change.start() + Math.max(0, change.length()));
        long timestamp = rest.getLong();
        boolean undoesInsert = rest.get() != 0;
        Header[] headers = rest.hasRemaining()
                ? HeaderBytes.of(Arrays.copyOfRange(entry.stored(), rest.position(), rest.limit()))
                : LogRecord.NO_HEADERS;
        return new StoreWrite(entry.key().get(), change.value(), timestamp, headers, undoesInsert);
    }

    @Override
    public @Nullable Change find(Bytes key) {
        SpilledEntries.Entry entry = entries.get(key);
        return entry == null ? null : changeOf(entry);
    }

    /** Returns the first write of a range in iteration order; null if there is none. */
    @Nullable
    Change nearest(KeyRange range, boolean forward) {
        try (SpilledEntries.Cursor cursor = entries.iterate(range, forward)) {
            SpilledEntries.Entry entry = cursor.next();
            return entry == null ? null : changeOf(entry);
        }
    }

    /** Visits the last write of each key, oldest first. */
    void forEachInOrder(Consumer<? super StoreWrite> action) {
        entries.forEachInOrder(entry -> action.accept(writeOf(entry)));
    }

    void forEachByKey(Consumer<? super StoreWrite> action) {
        entries.forEachByKey(entry -> action.accept(writeOf(entry)));
    }

    @Override
    public void forEachChange(Consumer<Change> action) {
        entries.forEachByKey(entry -> action.accept(changeOf(entry)));
    }

    boolean anyWrite(Predicate<? super StoreWrite> matches) {
        try (SpilledEntries.Cursor cursor = entries.iterate(KeyRange.ALL, true)) {
            for (SpilledEntries.Entry entry = cursor.next(); entry != null; entry = cursor.next()) {
                if (matches.test(writeOf(entry))) {
                    return true;
                }
            }
            return false;
        }
    }

    /** Returns the writes that change the store, for the keys that pass a filter. */
    StoreUpdate.Changes changes(Predicate<Bytes> isKept) {
        return new StoreUpdate.Large(
                receiver -> forEachInOrder(write -> passOn(write, isKept, receiver)),
                receiver -> forEachByKey(write -> passOn(write, isKept, receiver)),
                entries.directory());
    }

    private static void passOn(StoreWrite write, Predicate<Bytes> isKept, StoreUpdate.Receiver receiver) {
        Bytes key = Bytes.wrap(write.key());
        if (!write.undoesInsert() && isKept.test(key)) {
            receiver.accept(key, write.value());
        }
    }

    /** A failure closes {@code before} too. */
    @Override
    public BytesIterator over(BytesIterator before, KeyRange range, boolean forward) {
        SpilledEntries.Cursor cursor = null;
        try {
            cursor = entries.iterate(range, forward);
            return new Merged(cursor, before, forward);
        } catch (RuntimeException e) {
            if (cursor != null) {
                cursor.close();
            }
            before.close();
            throw e;
        }
    }

    /** Deletes the writes, as soon as no iterator or query reads them. */
    void release() {
        entries.close();
    }

    @Override
    public void keep() {} // a snapshot takes a reference

    /** The caller has no reference with which to look, so it waits for the commit in any case. */
    @Override
    public boolean touch(Bytes key) {
        return true;
    }

    @Override
    public boolean touch(KeyRange range) {
        return true;
    }

    @Override
    public CommittedSnapshot after(CommittedSnapshot committed) {
        if (!entries.retain()) {
            committed.close();
            throw new StreamsRebalancingException("the store is about to restore its last commit: ask again later");
        }
        return new SnapshotAfterWrites(committed, this, entries::close);
    }

    /** Stands at the current write, or else at the current older entry. */
    private static final class Merged implements BytesIterator {
        private final SpilledEntries.Cursor writes;
        private final BytesIterator before;
        private final boolean forward;

        /** The first write that was not passed; null at their end. */
        private @Nullable Change next;

        private @Nullable Change current;

        Merged(SpilledEntries.Cursor writes, BytesIterator before, boolean forward) {
            this.writes = writes;
            this.before = before;
            this.forward = forward;
            readNext();
            findCurrent();
        }

        private void readNext() {
            SpilledEntries.Entry entry = writes.next();
            next = entry == null ? null : changeOf(entry);
        }

        private void findCurrent() {
            current = null;
            while (current == null && next != null) {
                Change write = next;
                if (before.isValid()) {
                    int order = before.key().compareTo(write.key());
                    if (order == 0) {
                        before.advance();
                    } else if ((order < 0) == forward) {
                        return;
                    }
                }
                current = write.bytes() == null ? null : write;
                readNext();
            }
        }

        @Override
        public boolean isValid() {
            return current != null || before.isValid();
        }

        @Override
        public Bytes key() {
            return current == null ? before.key() : current.key();
        }

        @Override
        public byte[] value() {
            byte[] written = current == null ? null : current.value();
            return written == null ? before.value() : written;
        }

        @Override
        public void advance() {
            if (current == null) {
                before.advance();
            }
            findCurrent();
        }

        @Override
        public void close() {
            writes.close();
            before.close();
        }
    }
}
