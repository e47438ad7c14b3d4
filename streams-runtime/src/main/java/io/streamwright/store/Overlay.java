package io.streamwright.store;

import static java.util.Objects.requireNonNull;

import io.streamwright.log.LogRecord;
import io.streamwright.store.committed.KeyBytes;
import io.streamwright.store.committed.KeyRange;
import io.streamwright.store.committed.StoreUpdate;
import io.streamwright.store.memory.KeyOrder;
import io.streamwright.topology.Prefetch;
import io.streamwright.topology.UndoLog;
import io.streamwright.topology.WriteOrderTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Buffers one transaction's writes to one store, keeping the last write of each key.
 *
 * <p>Confined to the task's thread.
 */
public final class Overlay implements StoreUpdate.Changes {
    /** Estimated heap overhead of an entry, excluding key and value. */
    private static final int BYTES_PER_WRITE = 160;

    private final WriteOrderTable<Write> writes;

    /**
     * The index of the buffered writes in key order; null until the first range scan, and maintained from then on. It
     * lacks the deletions that were {@linkplain #hideDeletion hidden}.
     */
    private @Nullable KeyOrder order;
    /**
     * The keys of the writes by id, once {@code order} exists. A search reads them here with fewer CPU cache misses than
     * through the writes.
     */
    private final List<byte[]> orderedKeys = new ArrayList<>();

    private long bytes;
    private boolean frozen;

    Overlay() {
        this(0);
    }

    Overlay(int expectedKeys) {
        writes = new WriteOrderTable<>(expectedKeys);
    }

    /** Returns the last write of a key; null if the transaction did not write it. */
    @Nullable
    Write find(Bytes key) {
        return isEmpty() ? null : writes.find(key.get(), KeyBytes.hash(key.get()));
    }

    /**
     * Pulls the writes of some keys into the CPU cache, and returns the keys that have none. A hash collision can leave
     * such a key out.
     *
     * @param hashes one for each key
     */
    List<byte[]> prefetch(List<byte[]> keys, int[] hashes) {
        boolean[] written = writes.prefetch(hashes);
        List<byte[]> others = new ArrayList<>(keys.size());
        for (int index = 0; index < written.length; index++) {
            if (!written[index]) {
                others.add(keys.get(index));
            }
        }
        return others;
    }

    /**
     * Buffers a write as the transaction's most recent one, replacing any earlier write of the key.
     *
     * @param value null for a deletion
     * @param headersOfDeletion the headers for the changelog tombstone, if this is a deletion
     */
    void put(Bytes key, byte @Nullable [] value, long timestamp, Header[] headersOfDeletion) {
        int hash = KeyBytes.hash(key.get());
        Write write = writes.find(key.get(), hash);
        if (write == null) {
            write = new Write(key.get());
            writes.add(write, hash);
            if (order != null) {
                addTo(order, write);
            }
            bytes += key.get().length + BYTES_PER_WRITE;
        } else {
            writes.written(write);
            setHidden(write, false);
        }
        set(write, value, timestamp, headersOfDeletion);
    }

    private void set(Write write, byte @Nullable [] value, long timestamp, Header[] headersOfDeletion) {
        bytes += length(value) - length(write.value);
        write.value = value;
        write.timestamp = timestamp;
        write.headersOfDeletion = headersOfDeletion;
    }

    /** Lets a recording log undo the {@link #put} of a key that follows, and its {@link #hideDeletion}. */
    void prepareUndo(Bytes key, UndoLog undo) {
        int hash = KeyBytes.hash(key.get());
        Write present = writes.find(key.get(), hash);
        writes.prepareUndo(present, hash, undo);
        undo.add(present == null ? this::forgetLastAdded : undoOfOverwriting(present));
    }

    private void forgetLastAdded() {
        Write added = writes.get(writes.size() - 1);
        bytes -= added.key().length + BYTES_PER_WRITE + length(added.value);
        if (order != null) {
            setHidden(added, true);
            orderedKeys.remove(added.id());
        }
    }

    private Runnable undoOfOverwriting(Write write) {
        byte[] value = write.value;
        long timestamp = write.timestamp;
        Header[] headers = write.headersOfDeletion;
        boolean wasHidden = write.isHidden;
        return () -> {
            set(write, value, timestamp, headers);
            setHidden(write, wasHidden);
        };
    }

    private void setHidden(Write write, boolean isHidden) {
        if (write.isHidden == isHidden) {
            return;
        }
        write.isHidden = isHidden;
        if (isHidden) {
            order().remove(write.key());
        } else {
            order().insert(write.key(), write.id());
        }
    }

    /** Returns whether range scans have begun, and visit a write of this key. */
    boolean scansVisit(Bytes key) {
        Write write = order == null ? null : find(key);
        return write != null && !write.isHidden;
    }

    /**
     * Keeps range scans from visiting a deletion of a key that only this transaction had written. Otherwise a row that
     * moves to a new key with each record, as a session does, would leave a trail that every search has to pass.
     */
    void hideDeletion(Bytes key) {
        setHidden(requireNonNull(find(key)), true);
    }

    private static int length(byte @Nullable [] value) {
        return value == null ? 0 : value.length;
    }

    /** Marks the writes as sent to the changelog. The store then rejects further writes, which would not be logged. */
    void freeze() {
        frozen = true;
    }

    boolean isFrozen() {
        return frozen;
    }

    boolean isEmpty() {
        return writes.size() == 0;
    }

    int size() {
        return writes.size();
    }

    /** Returns the estimated heap usage. */
    long bytes() {
        return bytes;
    }

    /** Returns the latest write; null if there is none. */
    @Nullable
    Write latest() {
        return writes.latest();
    }

    /** Visits the last write of each key, oldest first. */
    void forEachWrite(Consumer<? super Write> action) {
        writes.forEach(action);
    }

    boolean anyWrite(Predicate<? super Write> matches) {
        return writes.anyMatch(matches);
    }

    @Override
    public void forEach(StoreUpdate.Receiver receiver) {
        writes.forEach(write -> receiver.accept(Bytes.wrap(write.key()), write.value));
    }

    /** Returns the first write of a range in iteration order, or null. Does not scan the whole range. */
    @Nullable
    Change nearest(KeyRange range, boolean forward) {
        List<Change> first = slice(range, forward, 1);
        return first.isEmpty() ? null : first.get(0);
    }

    /** Returns the lowest key in the range that the transaction has written or deleted; empty if there is none. */
    Optional<Bytes> first(KeyRange range) {
        return Optional.ofNullable(nearest(range, true)).map(Change::key);
    }

    /** Returns a copy of the writes in a range, in iteration order. Linear in the size of the range. */
    List<Change> slice(KeyRange range, boolean forward) {
        return slice(range, forward, Integer.MAX_VALUE);
    }

    private List<Change> slice(KeyRange range, boolean forward, int maxChanges) {
        List<Change> changes = new ArrayList<>();
        if (!isEmpty()) {
            order().scan(range, forward, id -> {
                Write write = writes.get(id);
                changes.add(new Change(Bytes.wrap(write.key()), write.value));
                return changes.size() < maxChanges;
            });
        }
        return changes;
    }

    private KeyOrder order() {
        if (order == null) {
            KeyOrder built = new KeyOrder(orderedKeys::get);
            for (int id = 0; id < writes.size(); id++) {
                addTo(built, writes.get(id));
            }
            order = built;
        }
        return order;
    }

    private void addTo(KeyOrder index, Write write) {
        orderedKeys.add(write.key());
        index.insert(write.key(), write.id());
    }

    /** A serialized key and its new value, which is null for a deletion. */
    public record Change(Bytes key, byte @Nullable [] value) {}

    /** A transaction's last write of one key. Only the enclosing {@code Overlay} modifies it. */
    public static final class Write extends WriteOrderTable.Entry {
        private byte @Nullable [] value;
        private long timestamp;
        private Header[] headersOfDeletion = LogRecord.NO_HEADERS;
        private boolean isHidden;

        private Write(byte[] key) {
            super(key);
        }

        /** Returns the serialized value; null if the key was deleted. */
        public byte @Nullable [] value() {
            return value;
        }

        /** Returns the timestamp of the record whose processing caused the write. */
        public long timestamp() {
            return timestamp;
        }

        /** Returns the headers for the changelog tombstone, if this is a deletion. */
        public Header[] headersOfDeletion() {
            return headersOfDeletion;
        }

        @Override
        protected int prefetchForLookUp() {
            return Prefetch.array(key()) + Prefetch.array(value);
        }
    }
}
