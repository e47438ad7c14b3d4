package io.streamwright.store.view;

import io.streamwright.errors.InvalidStateStoreException;
import io.streamwright.loop.Owner;
import io.streamwright.store.committed.BytesIterator;
import io.streamwright.store.committed.CommittedStore;
import io.streamwright.store.committed.KeyRange;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * A read-only view of a global store for a stream thread. Each look-up and each iterator sees the last commit at the
 * time of the call.
 *
 * <p>Any thread may read committed state, and the global thread's uncommitted writes are not consulted.
 *
 * <p>Confined to the first thread that reads; {@link #shut} is called by the thread that closes the storage. Reads hold the monitor,
 * because that reader need not be a stream thread.
 */
final class FollowedStore implements StoreBytes {
    private final String name;
    private final CommittedStore committed;
    private final Supplier<Map<TopicPartition, Long>> consumed;
    private final Owner owner;
    private final Set<Walk> iterators = ConcurrentHashMap.newKeySet();

    // Volatile: set under the monitor, and also read without.
    private volatile boolean closed;

    FollowedStore(String name, CommittedStore committed, Supplier<Map<TopicPartition, Long>> consumed) {
        this.name = name;
        this.committed = committed;
        this.consumed = consumed;
        this.owner = new Owner("what is read of store " + name);
    }

    @Override
    public synchronized byte @Nullable [] get(Bytes key) {
        check();
        return committed.get(key);
    }

    @Override
    public synchronized StoreIterator iterate(KeyRange range, boolean forward) {
        check();
        // The writer cannot detach this iterator before a commit, so it must be a snapshot.
        BytesIterator entries = committed.hasSnapshotIterators()
                ? committed.iterate(range, forward)
                : committed.snapshot().iterate(range, forward);
        Walk walk = new Walk(entries);
        iterators.add(walk);
        return walk;
    }

    @Override
    public synchronized long approximateEntries() {
        check();
        return committed.approximateEntries();
    }

    private void check() {
        owner.check();
        if (closed) {
            throw new InvalidStateStoreException("store " + name + " is closed: the application was closed");
        }
    }

    @Override
    public void put(Bytes key, byte @Nullable [] value) {
        requireWritable();
    }

    @Override
    public void requireWritable() {
        check();
        throw new UnsupportedOperationException(
                "store " + name + " is global: tasks read it, and only the processor that was added with it may write");
    }

    /** Unsupported, since only writes need a timestamp. */
    @Override
    public long currentTimestamp() {
        throw new UnsupportedOperationException("store " + name + " has no current record: it is only read here");
    }

    @Override
    public long uncommittedBytes() {
        return 0;
    }

    @Override
    public Map<TopicPartition, Long> consumed() {
        return consumed.get();
    }

    @Override
    public boolean isClosed() {
        return closed;
    }

    /** Closes this view and its open iterators. Called before the storage is closed. */
    synchronized void shut() {
        closed = true;
        List.copyOf(iterators).forEach(Walk::close);
    }

    /** An iterator that is tracked until it is closed. A processor may pass it to another thread, so each call holds its monitor. */
    private final class Walk implements StoreIterator {
        private final BytesIterator entries;
        private boolean ended;

        Walk(BytesIterator entries) {
            this.entries = entries;
        }

        @Override
        public synchronized boolean isValid() {
            return open().isValid();
        }

        @Override
        public synchronized Bytes key() {
            return open().key();
        }

        @Override
        public synchronized byte[] value() {
            return open().value();
        }

        @Override
        public synchronized void advance() {
            open().advance();
        }

        private BytesIterator open() {
            if (ended) {
                throw new InvalidStateStoreException("an iterator of store " + name + " was used after it was closed");
            }
            return entries;
        }

        @Override
        public synchronized boolean isClosed() {
            return ended;
        }

        @Override
        public synchronized void close() {
            if (!ended) {
                ended = true;
                entries.close();
                iterators.remove(this);
            }
        }
    }
}
