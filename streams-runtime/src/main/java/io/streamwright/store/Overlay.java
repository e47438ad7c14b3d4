package io.streamwright.store;

import io.streamwright.log.LogRecord;
import io.streamwright.store.committed.KeyBytes;
import io.streamwright.store.committed.KeyRange;
import io.streamwright.store.committed.StoreUpdate;
import io.streamwright.store.memory.KeyOrder;
import java.util.ArrayList;
import java.util.Arrays;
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

    private static final int MIN_BUCKETS = 16;

    /** Sentinel of the circular list of writes: {@code next} is the oldest, {@code previous} the latest. */
    private final Write ring = new Write(Bytes.wrap(new byte[0]), 0);

    /**
     * The hash table that finds buffered writes by key. Each bucket holds the first write of a list linked through
     * {@code nextInBucket}.
     */
    private @Nullable Write[] buckets;

    private int size;
    /** The index of the buffered writes in key order; null until the first range scan, and maintained from then on. */
    private @Nullable KeyOrder order;
    /** The buffered writes, each at the list position that the sorted index {@code order} uses as its id. */
    private final List<Write> ordered = new ArrayList<>();
    /**
     * The keys of the writes in {@code ordered}, at the same positions. A search reads them here with fewer CPU cache
     * misses than through the writes.
     */
    private final List<byte[]> orderedKeys = new ArrayList<>();

    private long bytes;
    private boolean frozen;

    Overlay() {
        this(0);
    }

    Overlay(int expectedKeys) {
        buckets = new Write[Math.max(MIN_BUCKETS, 4 * Integer.highestOneBit(expectedKeys))];
    }

    /** Returns the last write of a key; null if the transaction did not write it. */
    @Nullable
    Write find(Bytes key) {
        return size == 0 ? null : find(key.get(), KeyBytes.hash(key.get()));
    }

    private @Nullable Write find(byte[] key, int hash) {
        Write write = buckets[hash & (buckets.length - 1)];
        while (write != null && !(write.hash == hash && Arrays.equals(write.key.get(), key))) {
            write = write.nextInBucket;
        }
        return write;
    }

    /**
     * Buffers a write as the transaction's most recent one, replacing any earlier write of the key.
     *
     * @param value null for a deletion
     * @param headersOfDeletion the headers for the changelog tombstone, if this is a deletion
     */
    void put(Bytes key, byte @Nullable [] value, long timestamp, Header[] headersOfDeletion) {
        int hash = KeyBytes.hash(key.get());
        Write write = find(key.get(), hash);
        if (write == null) {
            if (++size > buckets.length / 2) {
                buckets = new Write[2 * buckets.length];
                forEachWrite(this::addToBucket);
            }
            write = new Write(key, hash);
            addToBucket(write);
            if (order != null) {
                addTo(order, write);
            }
            bytes += key.get().length + BYTES_PER_WRITE;
        } else {
            write.unlink();
        }
        bytes += length(value) - length(write.value);
        write.value = value;
        write.timestamp = timestamp;
        write.headersOfDeletion = headersOfDeletion;
        write.linkBefore(ring);
    }

    private void addToBucket(Write write) {
        int bucket = write.hash & (buckets.length - 1);
        write.nextInBucket = buckets[bucket];
        buckets[bucket] = write;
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
        return size == 0;
    }

    int size() {
        return size;
    }

    /** Returns the estimated heap usage. */
    long bytes() {
        return bytes;
    }

    /** Returns the latest write; null if there is none. */
    @Nullable
    Write latest() {
        return ring.previous == ring ? null : ring.previous;
    }

    /** Visits the last write of each key, oldest first. */
    void forEachWrite(Consumer<? super Write> action) {
        for (Write write = ring.next; write != ring; write = write.next) {
            action.accept(write);
        }
    }

    boolean anyWrite(Predicate<? super Write> matches) {
        for (Write write = ring.next; write != ring; write = write.next) {
            if (matches.test(write)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public void forEach(StoreUpdate.Receiver receiver) {
        for (Write write = ring.next; write != ring; write = write.next) {
            receiver.accept(write.key, write.value);
        }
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
        if (size > 0) {
            order().scan(range, forward, id -> {
                Write write = ordered.get(id);
                changes.add(new Change(write.key, write.value));
                return changes.size() < maxChanges;
            });
        }
        return changes;
    }

    private KeyOrder order() {
        if (order == null) {
            KeyOrder built = new KeyOrder(orderedKeys::get);
            forEachWrite(write -> addTo(built, write));
            order = built;
        }
        return order;
    }

    private void addTo(KeyOrder index, Write write) {
        ordered.add(write);
        orderedKeys.add(write.key.get());
        index.insert(write.key.get(), ordered.size() - 1);
    }

    /** A serialized key and its new value, which is null for a deletion. */
    public record Change(Bytes key, byte @Nullable [] value) {}

    /** A transaction's last write of one key. Only the enclosing {@code Overlay} modifies it. */
    public static final class Write {
        private final Bytes key;
        private final int hash;
        private @Nullable Write nextInBucket;
        private byte @Nullable [] value;
        private long timestamp;
        private Header[] headersOfDeletion = LogRecord.NO_HEADERS;
        private Write previous = this;
        private Write next = this;

        private Write(Bytes key, int hash) {
            this.key = key;
            this.hash = hash;
        }

        /** Returns the serialized key. */
        public Bytes key() {
            return key;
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

        private void unlink() {
            previous.next = next;
            next.previous = previous;
        }

        private void linkBefore(Write successor) {
            previous = successor.previous;
            next = successor;
            previous.next = this;
            successor.previous = this;
        }
    }
}
