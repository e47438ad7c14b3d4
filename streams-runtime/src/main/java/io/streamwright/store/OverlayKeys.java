package io.streamwright.store;

import io.streamwright.store.committed.KeyRange;
import io.streamwright.store.memory.ArenaKeys;
import io.streamwright.store.memory.EntryArena;
import io.streamwright.store.view.PendingWrites;
import io.streamwright.store.view.WrittenKeys;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Shows queries which keys an {@link Overlay} has, while its task is still writing.
 *
 * <p><b>Rule: the task only publishes the address of its newest key, and never waits for a query.</b> Queries read the keys from the
 * overlay's arena, and index them themselves. Once the overlay has spilled, every key counts as written.
 *
 * <p>Thread-safe. The methods that are not those of {@link PendingWrites} are for the task's thread, except for {@link #decide}.
 */
final class OverlayKeys implements PendingWrites {
    private final AtomicInteger newest = new AtomicInteger(EntryArena.NONE);
    private final CountDownLatch decided = new CountDownLatch(1);

    /** Held by the query that searches. It guards the indexes. */
    private final ReentrantLock searching = new ReentrantLock();

    // Volatile: replaced by the task. Null once the arena must not be read.
    private volatile @Nullable EntryArena arena;
    private volatile @Nullable Announced announced;

    private @Nullable ArenaKeys written;

    // Confined to the task's thread.
    private boolean isOpen = true;

    OverlayKeys(EntryArena arena) {
        this.arena = arena;
    }

    /** Publishes the address of a new key. */
    void added(int address) {
        newest.setRelease(address);
    }

    /** Makes keys count as written whose writes an operator has put off. Only a query calls the supplier. */
    void announce(Supplier<List<Bytes>> keys) {
        Announced current = announced;
        if (current == null) {
            current = new Announced();
            announced = current;
        }
        current.unread.add(keys);
    }

    /** Forgets the announced keys, after they were written. */
    void endAnnouncements() {
        announced = null;
    }

    /** Notes that the transaction has begun to commit. */
    void close() {
        isOpen = false;
    }

    /** Ends all reading of the arena, and returns whether it may be recycled: not if a query is still reading it. */
    boolean releaseArena() {
        arena = null;
        if (!searching.tryLock()) {
            return false;
        }
        try {
            written = null;
            return true;
        } finally {
            searching.unlock();
        }
    }

    /** Releases the waiting queries, which can now read the outcome. */
    void decide() {
        decided.countDown();
    }

    @Override
    public boolean match(Predicate<WrittenKeys> test) {
        Announced expected = announced; // first, because its keys move to the arena
        if (expected == null && newest.getAcquire() == EntryArena.NONE) {
            return false;
        }
        searching.lock();
        try {
            int last = newest.getAcquire(); // first, because after a spill it is an address of the next arena
            EntryArena readable = arena;
            if (readable == null) {
                return true;
            }
            if (written == null) {
                written = new ArenaKeys(readable);
            }
            written.extendTo(last);
            return test.test(written) || (expected != null && test.test(expected.readAll()));
        } finally {
            searching.unlock();
        }
    }

    @Override
    public boolean isOpen() {
        return isOpen && !isDecided();
    }

    @Override
    public boolean isDecided() {
        return decided.getCount() == 0;
    }

    @Override
    public boolean awaitDecision(Duration timeout) throws InterruptedException {
        return decided.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    private static final class Announced implements WrittenKeys {
        private final Queue<Supplier<List<Bytes>>> unread = new ConcurrentLinkedQueue<>();
        private final NavigableMap<Bytes, Boolean> keys = new TreeMap<>();

        WrittenKeys readAll() {
            for (int left = unread.size(); left > 0; left--) {
                unread.remove().get().forEach(key -> keys.put(key, true));
            }
            return this;
        }

        @Override
        public boolean contains(Bytes key) {
            return keys.containsKey(key);
        }

        @Override
        public @Nullable Bytes first(KeyRange range, Predicate<Bytes> filter) {
            return range.of(keys).keySet().stream().filter(filter).findFirst().orElse(null);
        }
    }
}
