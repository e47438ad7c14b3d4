package io.streamwright.store.memory;

import io.streamwright.errors.ProcessorStateException;
import io.streamwright.store.committed.BytesIterator;
import io.streamwright.store.committed.CommittedSnapshot;
import io.streamwright.store.committed.CommittedStorage;
import io.streamwright.store.committed.CommittedStore;
import io.streamwright.store.committed.InMemoryStorage;
import io.streamwright.store.committed.KeyRange;
import io.streamwright.store.committed.StoreUpdate;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.utils.Bytes;

/** A storage that counts accesses, fails on demand, and keeps only flushed writes in a crash. Thread-safe. */
final class FakeDisk implements CommittedStorage {
    final AtomicInteger reads = new AtomicInteger();
    final AtomicInteger batchReads = new AtomicInteger();
    final AtomicInteger failingWrites = new AtomicInteger();
    /** The keys of each batch, in the order in which they were written. */
    final List<List<Bytes>> batches = new CopyOnWriteArrayList<>();

    private final InMemoryStorage content = new InMemoryStorage();
    private final List<List<StoreUpdate>> history = new ArrayList<>();
    private int flushed;

    @Override
    public synchronized CommittedStore store(String name) {
        CommittedStore store = content.store(name);
        return new CommittedStore() {
            @Override
            public byte[] get(Bytes key) {
                reads.incrementAndGet();
                return store.get(key);
            }

            @Override
            public List<byte[]> getAll(List<Bytes> keys) {
                batchReads.incrementAndGet();
                return store.getAll(keys);
            }

            @Override
            public BytesIterator iterate(KeyRange range, boolean forward) {
                reads.incrementAndGet();
                return store.iterate(range, forward);
            }

            @Override
            public long approximateEntries() {
                return store.approximateEntries();
            }

            @Override
            public boolean hasSnapshotIterators() {
                return true;
            }

            @Override
            public CommittedSnapshot snapshot() {
                return store.snapshot();
            }
        };
    }

    @Override
    public synchronized OptionalLong position(String name) {
        return content.position(name);
    }

    @Override
    public synchronized void write(List<StoreUpdate> updates) {
        if (failingWrites.getAndUpdate(left -> Math.max(0, left - 1)) > 0) {
            throw new ProcessorStateException("disk full");
        }
        content.write(updates);
        history.add(updates.stream().map(FakeDisk::copyOf).toList());
        List<Bytes> keys = new ArrayList<>();
        updates.forEach(update -> update.changes().forEach((key, value) -> keys.add(key)));
        batches.add(keys);
    }

    private static StoreUpdate copyOf(StoreUpdate update) {
        Map<Bytes, byte[]> changes = new LinkedHashMap<>();
        update.changes().forEach(changes::put);
        return new StoreUpdate(
                update.store(), update.position(), update.dropped(), receiver -> changes.forEach(receiver::accept));
    }

    @Override
    public synchronized void flush() {
        flushed = history.size();
    }

    @Override
    public void reset(String name) {
        write(List.of(new StoreUpdate(name, 0, Optional.of(KeyRange.ALL), receiver -> {})));
    }

    /** Returns what a restart would find after a crash at this moment. */
    synchronized FakeDisk afterCrash() {
        FakeDisk found = new FakeDisk();
        history.subList(0, flushed).forEach(found::write);
        found.flush();
        return found;
    }

    @Override
    public void close() {
        flush();
    }
}
