package io.streamwright.store;

import io.streamwright.KeyValue;
import io.streamwright.errors.InvalidStateStoreException;
import io.streamwright.log.LogRecord;
import io.streamwright.loop.Owner;
import io.streamwright.metrics.StoreMeter;
import io.streamwright.processor.TaskId;
import io.streamwright.store.PackedWrites.Change;
import io.streamwright.store.committed.BytesIterator;
import io.streamwright.store.committed.CommittedStore;
import io.streamwright.store.committed.CopiedEntries;
import io.streamwright.store.committed.KeyRange;
import io.streamwright.store.committed.KeyWindows;
import io.streamwright.store.committed.StoreUpdate;
import io.streamwright.store.spill.SpillArea;
import io.streamwright.store.view.CurrentRecord;
import io.streamwright.store.view.PendingWrites;
import io.streamwright.store.view.StoreBytes;
import io.streamwright.topology.UndoLog;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * A byte store with transactional writes. Reads check the open transaction, then the committing transaction, then the
 * committed entries.
 *
 * <p>Confined to the task's thread.
 */
public class TransactionalStore implements StoreBytes {
    private final String name;
    private final Owner owner;
    private final CommittedStore committed;

    private final CurrentRecord current;
    private final UndoLog undo;
    private final SpillArea spills;
    private final Supplier<Map<TopicPartition, Long>> consumed;
    private final OpenIterators iterators;

    private final StoreMeter meter = StoreMeter.create();
    private Overlay open;
    /** The writes of the transaction whose commit is in flight, or null. */
    private @Nullable Overlay committing;

    // Volatile: read by queries.
    private volatile List<PendingWrites> pending;

    /** Null until the task has a batch of records to prefetch for. */
    private @Nullable Prefetcher prefetcher;

    private @Nullable Follower follower;
    /** The key of the last {@link #getOften}, while {@code oftenValue} is its value. */
    private @Nullable Bytes oftenKey;

    private byte @Nullable [] oftenValue;
    private long generation;
    private long lookups;
    private boolean isRestoring;
    private boolean closed;

    /** Keeps data derived from a store consistent across rollbacks and restores. Called on the store's thread. */
    interface Follower {
        /**
         * Called for each key whose write is rolled back.
         *
         * @param kept the committed value; null if there is none
         */
        void rolledBack(Bytes key, byte @Nullable [] kept);

        /** Called after a restore or reset has changed the committed entries, or after a rollback of too many writes to list. */
        void restored();
    }

    TransactionalStore(
            String name,
            Owner owner,
            CommittedStore committed,
            CurrentRecord current,
            SpillArea spills,
            Supplier<Map<TopicPartition, Long>> consumed) {
        this.consumed = consumed;
        this.name = name;
        this.iterators = new OpenIterators(name);
        this.owner = owner;
        this.committed = committed;

        this.current = current;
        this.undo = current.undoLog();
        this.spills = spills;
        this.open = newOverlay();
        this.pending = List.of(open.keys());
    }

    private Overlay newOverlay() {
        return new Overlay(iterators::copyChanges, spills, undo);
    }

    @Override
    public byte @Nullable [] get(Bytes key) {
        check();
        lookups++;
        if (prefetcher != null) {
            prefetcher.read(key);
        }
        return valueOf(key);
    }

    private byte @Nullable [] valueOf(Bytes key) {
        Change write = open.find(key);
        return write != null ? write.value() : valueBeforeOpen(key);
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // an equal key is only read again
    public byte @Nullable [] getOften(Bytes key) {
        check();
        if (key != oftenKey) {
            oftenValue = get(key);
            oftenKey = key;
        }
        return oftenValue;
    }

    /** Returns the value that a key had when the open transaction began. */
    byte @Nullable [] valueBeforeOpen(Bytes key) {
        Change write = committing == null ? null : committing.find(key);
        if (write != null) {
            return write.value();
        }
        return committedValue(key);
    }

    /** Sets the listener that is called when writes are rolled back or entries are restored. */
    void follow(Follower derived) {
        follower = derived;
    }

    /** Returns the writes of the open transaction and of those before it that may be undecided, newest first. Thread-safe. */
    List<PendingWrites> pendingWrites() {
        return pending;
    }

    /** Returns the committed value of a key, ignoring uncommitted writes; null if there is none. */
    public byte @Nullable [] committedValue(Bytes key) {
        return committed.get(key);
    }

    boolean wantsPrefetch() {
        return prefetcher().isWanted();
    }

    private Prefetcher prefetcher() {
        if (prefetcher == null) {
            prefetcher = new Prefetcher(committed);
        }
        return prefetcher;
    }

    /**
     * Loads the committed and uncommitted entries for the keys of the next input records. Returns false, and does
     * nothing, unless the store is read by those keys.
     */
    boolean prefetch(List<byte[]> recordKeys, int[] hashes) {
        if (!prefetcher().nextBatch(recordKeys)) {
            return false;
        }
        if (committing != null) {
            committing.prefetch(recordKeys, hashes);
        }
        committed.prefetch(open.prefetch(recordKeys, hashes));
        return true;
    }

    @Override
    public void announceWrites(Supplier<List<Bytes>> keys) {
        open.keys().announce(keys);
    }

    @Override
    public void endAnnouncements() {
        open.keys().endAnnouncements();
    }

    @Override
    public boolean isInOpenTransaction(Bytes key) {
        return open.find(key) != null;
    }

    @Override
    public final void put(Bytes key, byte @Nullable [] value) {
        put(key, value, LogRecord.NO_HEADERS);
    }

    @Override
    public void put(Bytes key, byte @Nullable [] value, Header[] headersOfDeletion) {
        check();
        if (open.isFrozen()) {
            throw new IllegalStateException(
                    "store " + name + " was written after its transaction's changes went to the "
                            + "changelog: the write would be lost on restore");
        }
        if (!isRestoring) {
            open.makeRoom();
        }
        boolean undoesInsert = value == null && open.scansVisit(key) && valueBeforeOpen(key) == null;
        if (undo.isRecording()) {
            prepareUndo(key);
        }
        if (open.isCounted()) {
            open.count(valueOf(key) != null, value != null);
        }
        open.put(key, value, current.timestamp(), headersOfDeletion);
        current.noteWrite(key.get().length + (value == null ? 0 : value.length));
        if (oftenKey != null && Arrays.equals(oftenKey.get(), key.get())) {
            oftenValue = value;
        }
        if (undoesInsert) {
            open.hideDeletion(key);
        }
    }

    private void prepareUndo(Bytes key) {
        if (keepsDerivedData()) {
            undo.giveUp();
        } else {
            open.prepareUndo(key);
            undo.add(() -> oftenKey = null);
        }
    }

    /** Returns whether a write also changes data outside the overlay, which only a rollback restores. */
    boolean keepsDerivedData() {
        return follower != null;
    }

    @Override
    public void requireWritable() {
        check();
    }

    @Override
    public long currentTimestamp() {
        return current.timestamp();
    }

    @Override
    public long expiryLimitMs(long timeMs, long storedMs) {
        return current.expiryLimitMs(name, timeMs, storedMs);
    }

    @Override
    public Headers currentHeaders() {
        return new RecordHeaders(current.headers());
    }

    /** Opens a snapshot iterator, which later writes and commits do not affect. */
    @Override
    public MergedIterator iterate(KeyRange range, boolean forward) {
        return iterateSince(Long.MIN_VALUE, null, range, forward);
    }

    /** Like {@link #iterate}, but may leave out windows before a time, and all but the given ones of one key. */
    MergedIterator iterateSince(long fromMs, @Nullable KeyWindows windows, KeyRange range, boolean forward) {
        check();
        List<Change> older = committing == null ? List.of() : committing.slice(range, windows, forward);
        List<Change> newer = open.slice(range, windows, forward);
        BytesIterator base = windows == null
                ? committed.iterateSince(fromMs, range, forward)
                : committed.iterateWindows(windows, range, forward);
        if (committing != null) {
            base = committing.spilledOver(base, range, forward);
        }
        if (older != null && newer != null && !open.hasSpilled()) {
            return track(MergedIterator.merge(older, newer, forward), base, range, forward);
        }
        if (committing != null && (older == null || !older.isEmpty())) {
            // A cursor copies its changes. Nothing tells an inner iterator when their memory is reused.
            base = new MergedIterator(committing.cursor(range, forward), base, forward, _ -> {});
        }
        return track(newer, open.spilledOver(base, range, forward), range, forward);
    }

    /**
     * Iterates over only the open transaction's writes in a range. The caller must know that no earlier transaction
     * wrote an entry that it needs.
     */
    MergedIterator iterateOpen(@Nullable KeyWindows windows, KeyRange range, boolean forward) {
        check();
        return track(
                open.slice(range, windows, forward),
                open.spilledOver(CopiedEntries.none(), range, forward),
                range,
                forward);
    }

    /**
     * Returns a counter that increases when a commit starts and at each rollback or restore. Results of {@link
     * #valueBeforeOpen} may be cached while it stays the same.
     */
    long generation() {
        return generation;
    }

    /** @param slice null to read the open transaction's writes with a cursor */
    private MergedIterator track(@Nullable List<Change> slice, BytesIterator base, KeyRange range, boolean forward) {
        MergedIterator iterator = slice == null
                ? new MergedIterator(open.cursor(range, forward), base, forward, iterators::remove)
                : new MergedIterator(slice, base, forward, iterators::remove);
        iterators.add(iterator);
        return iterator;
    }

    /**
     * Returns the first entry of a range, or the last if {@code forward} is false; null if there is none. Does not scan
     * the range, except to skip uncommitted deletions.
     */
    @Override
    public @Nullable KeyValue<Bytes, byte[]> nearest(KeyRange range, boolean forward) {
        check();
        KeyRange rest = range;
        try (BytesIterator base = committed.iterate(range, forward)) {
            while (!rest.isEmpty()) {
                Change older = committing == null ? null : committing.nearest(rest, forward);
                Change nearest = Change.nearer(open.nearest(rest, forward), older, forward);
                if (base.isValid()) {
                    nearest = Change.nearer(nearest, new Change(base.key(), base.value()), forward);
                }
                if (nearest == null) {
                    return null;
                }
                byte[] value = nearest.value();
                if (value != null) {
                    return KeyValue.pair(nearest.key(), value);
                }
                if (base.isValid() && base.key().equals(nearest.key())) {
                    base.advance();
                }
                rest = rest.beyond(nearest.key(), forward);
            }
            return null;
        }
    }

    /** Returns the number of entries, which is exact only if the committed store's count is. */
    @Override
    public long approximateEntries() {
        check();
        lookups++;
        long older = committing == null ? 0 : committing.addedEntries(this::committedValue);
        return Math.max(0, committed.approximateEntries() + older + open.addedEntries(this::valueBeforeOpen));
    }

    /** Visits the last uncommitted write of each key. */
    private void forEachUncommitted(Consumer<Change> action) {
        open.forEachChange(action);
        if (committing != null) {
            committing.forEachChange(write -> {
                if (open.find(write.key()) == null) {
                    action.accept(write);
                }
            });
        }
    }

    /** Returns a lower bound for the keys in the range, including deleted keys; empty if there are none. */
    Optional<Bytes> lowerBound(KeyRange range) {
        check();
        Optional<Bytes> first = open.first(range);
        Overlay decided = committing;
        if (decided != null) {
            first = earlier(first, decided.first(range));
        }
        try (BytesIterator base = committed.iterate(range, true)) {
            return base.isValid() ? earlier(first, Optional.of(base.key())) : first;
        }
    }

    private static Optional<Bytes> earlier(Optional<Bytes> one, Optional<Bytes> other) {
        if (one.isEmpty() || other.isEmpty()) {
            return one.or(() -> other);
        }
        return one.get().compareTo(other.get()) <= 0 ? one : other;
    }

    /** Returns the storage names of this store and its indexes, in the order in which to clear them. */
    List<String> parts() {
        return List.of(name);
    }

    /** Returns the updates to write for a commit: the store's own, and then that of any index. */
    List<StoreUpdate> committing(StoreUpdate update) {
        return List.of(update);
    }

    /** Returns the updates to write for a restored batch: the store's own, and then that of any index. */
    List<StoreUpdate> restoring(StoreUpdate update) {
        return List.of(update);
    }

    /** Returns the open transaction's writes. */
    Overlay open() {
        return open;
    }

    /** Returns the committing transaction's writes, or null if no commit is in flight. */
    @Nullable
    Overlay committing() {
        return committing;
    }

    @Override
    public Map<TopicPartition, Long> consumed() {
        return consumed.get();
    }

    @Override
    public long uncommittedBytes() {
        Overlay older = committing; // read once, because metrics call this from other threads
        return open.bytes() + (older == null ? 0 : older.bytes());
    }

    @Override
    public StoreMeter meter() {
        return meter;
    }

    /** Returns the writes of one batch of a restore, to be applied to committed state. No transaction may have written. */
    public StoreUpdate.Changes writesOf(Runnable batch) {
        isRestoring = true;
        try {
            batch.run();
            return open.changesOutside(List.of());
        } finally {
            isRestoring = false;
            oftenKey = null;
            open.keys().decide();
            reopen();
        }
    }

    private void reopen() {
        open = newOverlay();
        pending = List.of(open.keys());
    }

    /** Ends the open transaction's writes, before they go to the changelog. */
    void freeze() {
        open.freeze();
    }

    /**
     * Called when a commit starts: sets the open transaction's writes aside, still readable, until the outcome is
     * known, and starts an empty write buffer for the next transaction.
     */
    void seal() {
        generation++;
        committing = open;
        open = open.next();
        pending = List.of(open.keys(), committing.keys());
    }

    /** Preserves the snapshots of open iterators. Called before the committed entries change. */
    void beforeWrite() {
        if (iterators.count() > 0 && !committed.hasSnapshotIterators()) {
            iterators.forEach(MergedIterator::detach);
        }
    }

    /** Forgets the committing transaction after its changes have become the committed entries. */
    void afterCommit() {
        Overlay applied = committing;
        committing = null;
        if (applied != null) {
            applied.recycle();
        }
    }

    /** Called after a restore has changed the committed entries. */
    void afterRestore() {

        generation++;
        oftenKey = null;
        if (follower != null) {
            follower.restored();
        }
    }

    /** Discards the writes of the open and committing transactions. */
    void rollback() {
        Follower derived = follower;
        if (derived != null && !closed) {
            if (open.hasSpilled() || (committing != null && committing.hasSpilled())) {
                derived.restored();
            } else {
                forEachUncommitted(write -> derived.rolledBack(write.key(), committedValue(write.key())));
            }
        }
        open.discard();
        if (committing != null) {
            committing.discard();
        }
        generation++;
        oftenKey = null;
        reopen();
        committing = null;
    }

    OpenIterators iterators() {
        return iterators;
    }

    /** Returns the number of lookups and scans so far. */
    long reads() {
        return lookups + iterators.opened();
    }

    /** Closes the store and any leaked iterators. */
    void close(TaskId task) {
        closed = true;
        iterators.close(task);
        rollback();
    }

    @Override
    public boolean isClosed() {
        return closed;
    }

    private void check() {
        owner.check();
        if (closed) {
            throw new InvalidStateStoreException("store " + name + " is closed: its task was closed or has moved");
        }
    }

    /**
     * An LRU store. A write that exceeds the capacity deletes the least recently used entry in the same transaction.
     * Gets and puts count as use; iteration and reads of committed state do not.
     *
     * <p>Confined to the task's thread.
     */
    static final class Bounded extends TransactionalStore {
        private final Recency recency;

        Bounded(
                String name,
                Owner owner,
                CommittedStore committed,
                int maxEntries,
                CurrentRecord current,
                SpillArea spills,
                Supplier<Map<TopicPartition, Long>> consumed) {
            super(name, owner, committed, current, spills, consumed);
            this.recency = new Recency(maxEntries);
        }

        @Override
        public byte @Nullable [] get(Bytes key) {
            byte[] value = super.get(key);
            if (value != null) {
                recency.use(key);
                super.current.noteEffect();
            }
            return value;
        }

        @Override
        public void put(Bytes key, byte @Nullable [] value, Header[] headersOfDeletion) {
            super.put(key, value, headersOfDeletion);
            if (value == null) {
                recency.forget(key);
                return;
            }
            recency.use(key);
            recency.excess().ifPresent(oldest -> {
                super.put(oldest, null, LogRecord.NO_HEADERS);
                recency.forget(oldest);
            });
        }

        /**
         * Returns the update for a batch of restored changelog records, extended to evict the least recently used
         * entries beyond the capacity. These evictions write no tombstones, and occur only if the capacity was lowered.
         */
        @Override
        List<StoreUpdate> restoring(StoreUpdate update) {
            Map<Bytes, byte @Nullable []> changes = new LinkedHashMap<>();
            update.changes().forEach((key, value) -> {
                changes.put(key, value);
                if (value == null) {
                    recency.forget(key);
                    return;
                }
                recency.use(key);
                recency.excess().ifPresent(oldest -> {
                    changes.put(oldest, null);
                    recency.forget(oldest);
                });
            });
            recency.settle();
            StoreUpdate.Changes kept = receiver -> changes.forEach(receiver::accept);
            return List.of(
                    new StoreUpdate(update.store(), update.position(), update.dropped(), kept, update.checkpoint()));
        }

        @Override
        boolean keepsDerivedData() {
            return true;
        }

        @Override
        void seal() {
            super.seal();
            recency.seal();
        }

        @Override
        void afterCommit() {
            super.afterCommit();
            recency.committed();
        }

        @Override
        void afterRestore() {
            super.afterRestore();
            if (approximateEntries() == 0) {
                recency.clear();
            }
        }

        @Override
        void rollback() {
            super.rollback();
            recency.rollback();
        }
    }
}
