package io.streamwright.store.view;

import io.streamwright.errors.StateStoreMigratedException;
import io.streamwright.errors.StateStoreRestoringException;
import io.streamwright.errors.StreamsRebalancingException;
import io.streamwright.loop.Clock;
import io.streamwright.loop.Owner;
import io.streamwright.processor.StateStore;
import io.streamwright.processor.TaskId;
import io.streamwright.store.committed.CommittedSnapshot;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantReadWriteLock;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Exposes one task's stores to queries: their committed content, with a {@link CommitInFlight} that has succeeded.
 *
 * <p><b>Rule: at the level READ_UNCOMMITTED, a query finds the writes that were made before it.</b> A thread that has seen any effect of a
 * record thus finds that record's writes, as in Kafka Streams. Code that the task itself is running reads them directly. Other threads wait
 * for their commit, but only if they have read a row that is uncommitted. Code that any task is running waits for no commit, since two tasks
 * could wait for each other.
 *
 * <p>Thread-safe. The worker takes the write lock once per commit, never per record. A query takes a snapshot under the
 * read lock and reads it without the lock, so the result and its offsets reflect the same commit.
 */
public final class TaskView {
    /** The view of the task that a thread is running. */
    private static final ThreadLocal<@Nullable TaskView> RUNNING = new ThreadLocal<>();

    private final TaskId task;
    private final Owner owner;
    private final ReentrantReadWriteLock lock = new ReentrantReadWriteLock();
    private final Map<String, ViewedStore> stores = new ConcurrentHashMap<>();
    private final Map<String, Catchup> restoring = new ConcurrentHashMap<>();
    private final Set<StoreView> views = ConcurrentHashMap.newKeySet();
    private final Set<FollowedStore> followed = ConcurrentHashMap.newKeySet();
    private final Supplier<String> callSites = IteratorCallSite.sampled();
    // Set before the view is available to queries.
    private IsolationLevel defaultLevel = IsolationLevel.READ_COMMITTED;
    private QueryWaits waits = newWaits(() -> {});

    // Volatile: set by the worker without the lock. It is cleared under the lock when its writes are applied.
    private volatile @Nullable CommitInFlight inFlight;
    // Guarded by the lock, all three.
    private Status status = Status.OPENING;
    private Map<TopicPartition, Long> consumed = Map.of();
    private Map<TopicPartition, Long> wanted = Map.of();

    /** Creates a view without stores. {@code owner} has the thread that writes them. */
    public TaskView(TaskId task, Owner owner) {
        this.task = task;
        this.owner = owner;
    }

    private static QueryWaits newWaits(Runnable wakeTask) {
        return new QueryWaits(Clock.system(), Duration.ofMillis(CommitInFlight.MAX_WAIT_MS), wakeTask);
    }

    private enum Status {
        /** The task is starting, and does not know yet whether its stores need restoring. */
        OPENING,
        /** Some stores are restoring. */
        BEHIND,
        /** The stores reflect the last commit. Ends when they need restoring or the task closes. */
        CURRENT,
        /** Nothing can be read any more. */
        CLOSED
    }

    public TaskId task() {
        return task;
    }

    /** Returns the stores by name. */
    public Map<String, ViewedStore> stores() {
        return Map.copyOf(stores);
    }

    // ---- called by the worker

    /** Adds a store. Must be called before the view is available to queries. */
    public void add(ViewedStore store) {
        stores.put(store.name(), store);
    }

    /**
     * Sets the level of the queries that name none. Must be called before the view is available to queries.
     *
     * @param wakeTask makes the task call {@link #takeCommitRequest} soon; called by a query's thread, and must not block
     */
    public void serveQueries(IsolationLevel level, Runnable wakeTask) {
        defaultLevel = level;
        waits = newWaits(wakeTask);
    }

    /** Returns whether a query has begun to wait for the commit of the open transaction since the last call. */
    public boolean takeCommitRequest() {
        return waits.takeCommitRequest();
    }

    /** Makes a call to the task, during which this thread's queries come from the task's own code. */
    public boolean runAsTask(BooleanSupplier call) {
        TaskView outer = RUNNING.get();
        RUNNING.set(this);
        try {
            return call.getAsBoolean();
        } finally {
            RUNNING.set(outer);
        }
    }

    /** Shows a commit before its request is sent. It replaces an earlier attempt. */
    public void committing(CommitInFlight commit) {
        Optional.ofNullable(inFlight).ifPresent(commit::continues);
        inFlight = commit;
    }

    /** Notes that the open transaction has ended its writes. */
    public void sealed() {
        inFlight = null;
    }

    /** Notes that the task has discarded its writes. Queries may have seen those of a successful commit, so they stay until {@link #caughtUp}. */
    public void rolledBack() {
        CommitInFlight commit = inFlight;
        if (commit != null && !commit.hasSucceeded()) {
            inFlight = null;
        }
    }

    /**
     * Runs {@code change}, which modifies committed store entries as a restore does, under the write lock so that no
     * query sees part of it. The input offsets that queries report stay the same.
     */
    public void write(Runnable change) {
        lock.writeLock().lock();
        try {
            change.run();
        } finally {
            lock.writeLock().unlock();
        }
    }

    /**
     * Makes a commit visible atomically.
     *
     * @param nextConsumed the committed offset of each input partition
     * @param change updates the committed entries
     */
    public void commit(Map<TopicPartition, Long> nextConsumed, Runnable change) {
        Map<TopicPartition, Long> next = Map.copyOf(nextConsumed);
        write(() -> {
            change.run();
            consumed = next;
            inFlight = null;
        });
    }

    /**
     * Sets the committed input offsets that queries will report as their position once {@link #caughtUp} has marked the
     * restore as complete.
     */
    public void catchUpTo(Map<TopicPartition, Long> committed) {
        Map<TopicPartition, Long> next = Map.copyOf(committed);
        write(() -> wanted = next);
    }

    /** Records a store's restore progress. Until {@link #caughtUp}, only queries that allow stale data succeed. */
    public void restoring(String store, Catchup progress) {
        restoring.put(store, progress);
        write(() -> become(Status.BEHIND));
    }

    /** Marks a store as restored. */
    public void restored(String store) {
        restoring.remove(store);
    }

    /** Marks all stores as restored. */
    public void caughtUp() {
        restoring.clear();
        write(() -> {
            consumed = wanted;
            inFlight = null;
            become(Status.CURRENT);
        });
    }

    private void become(Status next) {
        status = status == Status.CLOSED ? status : next;
    }

    /**
     * Rejects further queries and releases open iterators.
     *
     * @return the call sites of those iterators, by store
     */
    public Map<String, List<String>> close() {
        write(() -> status = Status.CLOSED);
        // No view can be added from here on.
        Map<String, List<String>> forgotten = new TreeMap<>();
        for (StoreView view : views) {
            List<String> places = view.shut();
            if (!places.isEmpty()) {
                forgotten.computeIfAbsent(view.store(), _ -> new ArrayList<>()).addAll(places);
            }
        }
        views.clear();
        followed.forEach(FollowedStore::shut);
        return forgotten;
    }

    // ---- called by any thread

    /** Returns whether the calling thread is running the code of any task. */
    public static boolean isCalledByTask() {
        return RUNNING.get() != null;
    }

    /** Returns the progress of the stores that are known to be restoring, by name. */
    public Map<String, Catchup> restoring() {
        return Map.copyOf(restoring);
    }

    /** Returns whether the stores are open and reflect the last commit. */
    public boolean isCurrent() {
        return status() == Status.CURRENT;
    }

    /** Returns whether the task does not know yet how far its stores are behind. */
    public boolean isOpening() {
        return status() == Status.OPENING;
    }

    /** Returns whether the task was closed. */
    public boolean isClosed() {
        return status() == Status.CLOSED;
    }

    /** Returns the committed input offsets, omitting partitions that have none. */
    public Map<TopicPartition, Long> consumed() {
        lock.readLock().lock();
        try {
            return consumed;
        } finally {
            lock.readLock().unlock();
        }
    }

    /**
     * Returns a read-only view of a store's latest commit, confined to the first thread that reads it. It fails once
     * {@link #close} is called.
     *
     * @param store a store passed to {@link #add}
     */
    public StoreBytes follow(ViewedStore store) {
        FollowedStore bytes = new FollowedStore(store.name(), store.committed(), this::consumed);
        followed.add(bytes);
        return bytes;
    }

    /** Returns how many iterators are open. */
    public int openIterators() {
        return views.stream().mapToInt(StoreView::openIterators).sum();
    }

    /** Returns how many iterators are open on one store. */
    public int openIterators(String store) {
        return viewsOf(store).mapToInt(StoreView::openIterators).sum();
    }

    /** Returns the wall-clock time of the oldest query with an open iterator on a store; {@link Long#MAX_VALUE} if none. */
    public long oldestIteratorMs(String store) {
        return viewsOf(store)
                .filter(view -> view.openIterators() > 0)
                .mapToLong(StoreView::openedMs)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    private Stream<StoreView> viewsOf(String store) {
        return views.stream().filter(view -> view.store().equals(store));
    }

    /**
     * Runs a query at the default level. If it has read rows for whose commit it must wait, it runs once more after that.
     *
     * @param stale whether to allow a store that is opening or restoring, which may reflect part of a transaction
     * @param query the query. Its store argument is valid only during the call; iterators that it returns keep the
     *     snapshot and must be closed
     * @throws StateStoreRestoringException if the task is restoring and {@code stale} is false
     * @throws StreamsRebalancingException if the task is opening and {@code stale} is false
     * @throws StateStoreMigratedException if the task was closed
     */
    public <R extends @Nullable Object> PositionedResult<R> ask(
            String store, boolean stale, Function<? super StateStore, R> query) {
        return this.<R>read(store, stale, typed(store, query));
    }

    /** Like {@link #ask(String, boolean, Function)}, at another level if one is given. */
    public <R extends @Nullable Object> PositionedResult<R> ask(
            String store, boolean stale, Optional<IsolationLevel> level, Function<? super StateStore, R> query) {
        return this.<R>read(named(store), stale, level.orElse(defaultLevel), typed(store, query));
    }

    private <R extends @Nullable Object> Function<StoreBytes, R> typed(
            String store, Function<? super StateStore, R> query) {
        return bytes -> query.apply(named(store).typed().apply(bytes));
    }

    private ViewedStore named(String store) {
        ViewedStore found = stores.get(store);
        if (found == null) {
            throw new IllegalArgumentException("task " + task + " has no store " + store);
        }
        return found;
    }

    /**
     * Runs a query on the serialized entries of a store's last commit, and returns its result with the input offsets
     * that it reflects.
     *
     * @param stale whether to allow a store that is opening or restoring, instead of throwing the exceptions listed at
     *     {@link #ask}
     */
    <R extends @Nullable Object> PositionedResult<R> read(String store, boolean stale, Function<StoreBytes, R> query) {
        return this.<R>read(named(store), stale, defaultLevel, query);
    }

    private <R extends @Nullable Object> PositionedResult<R> read(
            ViewedStore asked, boolean stale, IsolationLevel level, Function<StoreBytes, R> query) {
        boolean findsEarlierWrites = level == IsolationLevel.READ_UNCOMMITTED;
        if (findsEarlierWrites && RUNNING.get() == this) {
            return this.<R>readOwnWrites(asked, stale, query);
        }
        long untilMs = Clock.system().monotonicMs() + CommitInFlight.MAX_WAIT_MS;
        boolean mayWait = !isCalledByTask();
        // Before the snapshot, which then has all other writes.
        List<PendingWrites> pending = mayWait && findsEarlierWrites ? undecidedWrites(asked) : List.of();
        Taken first = take(asked, stale);
        PositionedResult<R> result = TaskView.<R>run(first.view(), query);
        if (!mayWait || !(awaitPending(first.view(), pending) || first.awaitCommit(untilMs))) {
            return result;
        }
        first.view().abandon();
        return TaskView.<R>run(take(asked, stale).view(), query);
    }

    /** Returns none during a restore, and to the thread that would have to commit them. */
    private List<PendingWrites> undecidedWrites(ViewedStore store) {
        return owner.isAnotherThread() && isCurrent()
                ? store.pending().get().stream()
                        .filter(writes -> !writes.isDecided())
                        .toList()
                : List.of();
    }

    /** Waits for the newest transaction that has written a row which was read, and returns whether there is one that is now decided. */
    private boolean awaitPending(StoreView read, List<PendingWrites> newestFirst) {
        for (PendingWrites writes : newestFirst) {
            if (read.hasRead(writes)) {
                return waits.await(writes);
            }
        }
        return false;
    }

    private <R extends @Nullable Object> PositionedResult<R> readOwnWrites(
            ViewedStore store, boolean stale, Function<StoreBytes, R> query) {
        lock.readLock().lock();
        try {
            requireReadable(store, stale);
        } finally {
            lock.readLock().unlock();
        }
        return new PositionedResult<>(query.apply(new OwnWrites(store.name(), store.transactional())), consumed());
    }

    private static <R extends @Nullable Object> PositionedResult<R> run(
            StoreView taken, Function<StoreBytes, R> query) {
        boolean succeeded = false;
        try (StoreView view = taken) {
            R value = query.apply(view);
            succeeded = true;
            return new PositionedResult<>(value, view.consumed());
        } finally {
            if (!succeeded) {
                taken.abandon();
            }
        }
    }

    private Taken take(ViewedStore store, boolean stale) {
        lock.readLock().lock();
        try {
            requireReadable(store, stale);
            CommittedSnapshot entries = store.committed().snapshot();
            Optional<CommitInFlight> commit = Optional.ofNullable(inFlight);
            Optional<CommitInFlight.Writes> writes = commit.flatMap(sent -> sent.writesTo(store.name()));
            StoreView view;
            if (commit.isPresent() && commit.get().hasSucceeded()) {
                CommittedSnapshot after = writes.map(own -> own.after(entries)).orElse(entries);
                view = new StoreView(task, store.name(), after, commit.get().consumed(), callSites, views::remove);
            } else {
                view = new StoreView(task, store.name(), entries, consumed, callSites, views::remove);
                writes.ifPresent(view::watch);
            }
            views.add(view);
            return new Taken(view, commit);
        } finally {
            lock.readLock().unlock();
        }
    }

    /** A snapshot, with the commit that was in flight when it was taken. */
    private record Taken(StoreView view, Optional<CommitInFlight> commit) {
        /** Returns whether the query has read entries that the commit has changed since. */
        boolean awaitCommit(long untilMs) {
            return view.hasTouchedUndecided() && commit.orElseThrow().awaitSuccess(untilMs);
        }
    }

    private Status status() {
        lock.readLock().lock();
        try {
            return status;
        } finally {
            lock.readLock().unlock();
        }
    }

    private void requireReadable(ViewedStore store, boolean stale) {
        switch (status) {
            case CURRENT -> {}
            case OPENING -> {
                if (!stale) {
                    throw new StreamsRebalancingException("store " + store.name() + " of task " + task
                            + " is being opened: ask again later, or ask with enableStaleStores()");
                }
            }
            case BEHIND -> {
                if (!stale) {
                    throw notComplete(store.name());
                }
            }
            case CLOSED ->
                throw new StateStoreMigratedException("store " + store.name() + " of task " + task
                        + " was closed: its task has moved, or the application closes. Ask again");
        }
    }

    private StateStoreRestoringException notComplete(String store) {
        Map<String, Catchup> missing = new LinkedHashMap<>(new TreeMap<>(restoring));
        long offsets = missing.values().stream().mapToLong(Catchup::missing).sum();
        Set<String> parts = new LinkedHashSet<>();
        missing.forEach((name, catchup) ->
                parts.add(name + " is at offset " + catchup.position() + " of " + catchup.endOffset()));
        return new StateStoreRestoringException(
                "store " + store + " of task " + task + " is being restored, " + offsets + " offsets are missing: "
                        + String.join(", ", parts)
                        + ". Ask again later, or ask with enableStaleStores()",
                offsets);
    }
}
