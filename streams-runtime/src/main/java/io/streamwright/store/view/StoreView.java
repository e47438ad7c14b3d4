package io.streamwright.store.view;

import io.streamwright.errors.StateStoreMigratedException;
import io.streamwright.loop.Clock;
import io.streamwright.processor.TaskId;
import io.streamwright.store.committed.CommittedSnapshot;
import io.streamwright.store.committed.KeyRange;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of one store that lives as long as one query and the iterators it returns.
 *
 * <p>Thread-safe: the querying thread reads, and the worker may shut the view at any time. Every read holds the
 * monitor, because reading a closed storage would crash the JVM.
 */
final class StoreView implements StoreBytes, AutoCloseable {
    private final TaskId task;
    private final String store;
    private final CommittedSnapshot snapshot;
    private final Map<TopicPartition, Long> consumed;
    private final Supplier<String> callSites;
    private final Consumer<StoreView> onRelease;
    private final Set<ViewIterator> iterators = new LinkedHashSet<>();
    private final long openedMs = Clock.system().nowMs();
    /** Whether the interactive query that reads this snapshot is still running; {@link #close} clears it. */
    private boolean asking = true;
    /** Whether the snapshot has been closed. */
    private boolean released;
    /** Whether the store's task was closed, after which reads throw {@code StateStoreMigratedException}. */
    private boolean shut;

    /** For each read, the test whether a transaction has written any of its entries. */
    private final List<Predicate<WrittenKeys>> reads = new ArrayList<>();

    private boolean hasNamedRows;
    private CommitInFlight.@Nullable Writes undecided;
    private boolean hasTouchedUndecided;

    /**
     * Creates a view.
     *
     * @param snapshot closed when the view is released
     * @param consumed the input offsets that the snapshot reflects
     * @param onRelease called once, when the query has ended and its iterators are closed
     */
    StoreView(
            TaskId task,
            String store,
            CommittedSnapshot snapshot,
            Map<TopicPartition, Long> consumed,
            Supplier<String> callSites,
            Consumer<StoreView> onRelease) {
        this.callSites = callSites;
        this.consumed = consumed;
        this.task = task;
        this.store = store;
        this.snapshot = snapshot;
        this.onRelease = onRelease;
    }

    /** Returns whether a transaction has written an entry that was read. */
    boolean hasRead(PendingWrites writes) {
        List<Predicate<WrittenKeys>> tests;
        synchronized (this) {
            tests = List.copyOf(reads);
        }
        // Without the monitor, which the worker needs to shut this view.
        return !tests.isEmpty() && writes.match(keys -> tests.stream().anyMatch(test -> test.test(keys)));
    }

    /** Makes the following reads count for {@link #hasTouchedUndecided}. */
    synchronized void watch(CommitInFlight.Writes writes) {
        undecided = writes;
    }

    /** Returns whether an entry was read that the commit in flight changes. */
    synchronized boolean hasTouchedUndecided() {
        return hasTouchedUndecided;
    }

    private void beginRead(Predicate<WrittenKeys> isWritten) {
        requireUsable();
        if (!hasNamedRows) {
            reads.add(isWritten);
        }
    }

    @Override
    public synchronized void readsRows(Predicate<WrittenKeys> areWritten) {
        if (!hasNamedRows) {
            reads.clear();
            hasNamedRows = true;
        }
        reads.add(areWritten);
    }

    @Override
    public synchronized byte @Nullable [] get(Bytes key) {
        beginRead(keys -> keys.contains(key));
        hasTouchedUndecided |= undecided != null && undecided.touch(key);
        return snapshot.get(key);
    }

    @Override
    public synchronized StoreIterator iterate(KeyRange range, boolean forward) {
        beginRead(keys -> keys.first(range) != null);
        hasTouchedUndecided |= undecided != null && undecided.touch(range);
        ViewIterator iterator = new ViewIterator(this, snapshot.iterate(range, forward), callSites.get());
        iterators.add(iterator);
        return iterator;
    }

    @Override
    public synchronized long approximateEntries() {
        beginRead(_ -> true);
        hasTouchedUndecided |= undecided != null && undecided.touch(KeyRange.ALL);
        return snapshot.approximateEntries();
    }

    @Override
    public Map<TopicPartition, Long> consumed() {
        return consumed;
    }

    /** Throws if the task was closed or the snapshot released. */
    void requireUsable() {
        if (shut) {
            throw new StateStoreMigratedException(
                    what() + " was closed meanwhile: its task has moved, or the application closes. Ask again");
        }
        if (released) {
            throw new IllegalStateException(what() + " was used after its query had returned");
        }
    }

    private String what() {
        return "store " + store + " of task " + task;
    }

    String store() {
        return store;
    }

    long openedMs() {
        return openedMs;
    }

    /** Closes the iterators of a query whose result is not used. */
    void abandon() {
        List<ViewIterator> opened;
        synchronized (this) {
            opened = List.copyOf(iterators);
        }
        opened.forEach(ViewIterator::close);
    }

    /** Ends the query. Open iterators remain usable. */
    @Override
    public void close() {
        synchronized (this) {
            asking = false;
        }
        releaseIfUnused();
    }

    void closed(ViewIterator iterator) {
        synchronized (this) {
            iterators.remove(iterator);
        }
        releaseIfUnused();
    }

    private void releaseIfUnused() {
        synchronized (this) {
            if (asking || released || !iterators.isEmpty()) {
                return;
            }
            release();
        }
        onRelease.accept(this);
    }

    private void release() {
        released = true;
        snapshot.close();
    }

    /**
     * Releases the snapshot and all iterators, even those in use. Called before the storage is closed.
     *
     * @return the call sites of the iterators that were still open
     */
    synchronized List<String> shut() {
        shut = true;
        List<String> forgotten = iterators.stream().map(ViewIterator::openedAt).toList();
        iterators.forEach(ViewIterator::release);
        iterators.clear();
        if (!released) {
            release();
        }
        return forgotten;
    }

    /** Returns whether {@link #shut()} has released the iterators. The caller must hold the monitor. */
    boolean isShut() {
        return shut;
    }

    synchronized int openIterators() {
        return iterators.size();
    }

    @Override
    public void put(Bytes key, byte @Nullable [] value) {
        requireWritable();
    }

    @Override
    public void requireWritable() {
        throw new UnsupportedOperationException(what() + " can only be read by a query; processors write to it");
    }

    /** Unsupported, since only writes need a timestamp. */
    @Override
    public long currentTimestamp() {
        throw new UnsupportedOperationException(what() + " has no current record: it is read by a query");
    }

    @Override
    public long uncommittedBytes() {
        return 0;
    }

    /**
     * Always returns false, so that a read after the task has closed reaches {@link #requireUsable} and fails with the
     * more specific {@code StateStoreMigratedException}.
     */
    @Override
    public boolean isClosed() {
        return false;
    }
}
