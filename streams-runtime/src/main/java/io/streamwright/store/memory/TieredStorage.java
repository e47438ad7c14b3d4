package io.streamwright.store.memory;

import io.streamwright.bytes.HeapShare;
import io.streamwright.loop.Clock;
import io.streamwright.loop.LastSteps;
import io.streamwright.loop.MemoryBudget;
import io.streamwright.metrics.MetricGroup;
import io.streamwright.processor.TaskId;
import io.streamwright.store.committed.Checkpoint;
import io.streamwright.store.committed.CommittedSnapshot;
import io.streamwright.store.committed.CommittedStorage;
import io.streamwright.store.committed.CommittedStore;
import io.streamwright.store.committed.FlushLimits;
import io.streamwright.store.committed.StoreUpdate;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Puts a memory tier in front of the storage of one task: commits go to memory, and reach the disk later in batches. A commit that is
 * too large for the heap goes straight to disk.
 *
 * <p>The changelog is the write-ahead log. {@link FlushLimits} bounds how much of it a restart replays after a crash.
 *
 * <p>Confined to the task's thread. Any thread may read the stores.
 */
public final class TieredStorage implements CommittedStorage {
    /**
     * The size of unwritten changes above which a flush starts. It bounds the memory that a flush needs to copy them,
     * on the heap and in RocksDB.
     */
    private static final long MAX_DIRTY_BYTES =
            Math.min(HeapShare.UNWRITTEN_STATE.bytes(), MemoryBudget.PROCESS.writeBatchBytes() / 2);

    /** The part of the budget that a store may fill during a bulk restore. A few do so at once, while others are written. */
    private static final int SPILLS_PER_BUDGET = 8;

    /** One for two cores. Scans and cache misses take them all. */
    private static final int GLOBAL_STRIPES = Math.clamp(Runtime.getRuntime().availableProcessors() / 2, 1, 16);

    private final CommittedStorage disk;
    private final StateMemory memory;
    private final long memoryMaxBytes;
    private final FlushLimits limits;
    private final Clock clock;
    private final WriteBehind writeBehind;
    private final StorageLock lock;
    private final Map<String, TieredStore> stores = new LinkedHashMap<>();

    private long unflushedBytes;
    private long unflushedRecords;
    /** Whether a store without a changelog has changed since the last flush; a crash would lose those changes. */
    private boolean hasUnloggedChanges;

    private long flushedAtNanos;

    /**
     * Creates an empty heap cache in front of a task's storage.
     *
     * @param disk the underlying storage, which is closed with this one
     * @param memory the heap budget, shared with other tasks
     * @param memoryMaxBytes the size that this task's application has configured for the budget
     */
    public TieredStorage(
            TaskId task,
            CommittedStorage disk,
            StateMemory memory,
            long memoryMaxBytes,
            FlushLimits limits,
            Clock clock) {
        boolean isGlobal = task.subtopology() < 0;
        this.lock = new StorageLock(isGlobal ? GLOBAL_STRIPES : 1);
        this.disk = disk;
        this.memory = memory;
        this.memoryMaxBytes = memoryMaxBytes;
        this.limits = limits;
        this.clock = clock;
        this.writeBehind = new WriteBehind(task, disk, memory);
        this.flushedAtNanos = clock.nanoTime();
    }

    @Override
    public CommittedStore store(String name) {
        return named(name);
    }

    private TieredStore named(String name) {
        TieredStore known = stores.get(name);
        if (known != null) {
            return known;
        }
        ResidentEntries resident = new ResidentEntries(name, disk.position(name));
        TieredStore store = new TieredStore(resident, disk.store(name), writeBehind, memory, lock);
        stores.put(name, store);
        memory.join(store, memoryMaxBytes);
        lock.exclusively(() -> {
            writeBehind.add(resident);
            store.loadMore();
        });
        store.reclaim();
        return store;
    }

    @Override
    public OptionalLong position(String name) {
        return named(name).position();
    }

    @Override
    public Optional<Checkpoint> initialCheckpoint(String name) {
        return disk.initialCheckpoint(name);
    }

    @Override
    public StoreUpdate prepare(StoreUpdate update) {
        return disk.prepare(update);
    }

    @Override
    public void write(List<StoreUpdate> updates) {
        if (updates.stream().anyMatch(update -> update.changes().isLarge())) {
            writeToDisk(updates);
        } else {
            writeToMemory(updates);
        }
    }

    private void writeToDisk(List<StoreUpdate> updates) {
        lock.exclusively(() -> {
            updates.forEach(update -> named(update.store()).prepareChange(Optional.empty()));
            writeBehind.writeThrough(updates);
            updates.forEach(update -> named(update.store()).clear(OptionalLong.of(update.position())));
            flush();
        });
    }

    private void writeToMemory(List<StoreUpdate> updates) {
        List<TieredStore> changed = new ArrayList<>();
        List<CommitChanges> changes = new ArrayList<>();
        for (StoreUpdate update : updates) {
            changed.add(named(update.store()));
            changes.add(new CommitChanges(update));
        }
        lock.exclusively(() -> {
            for (StoreUpdate update : updates) {
                named(update.store()).prepareChange(update.dropped());
            }
            writeBehind.applyWhole(changes, this::apply);
            if (!changed.stream().allMatch(TieredStore::writesBehind)) {
                writeBehind.writeNow();
            } else if (isFlushDue()) {
                flush();
            }
        });
        changed.forEach(TieredStore::reclaim);
        memory.reclaimAhead();
    }

    private void apply(CommitChanges changes) {
        named(changes.update().store()).apply(changes);
        unflushedBytes += changes.bytes();
        unflushedRecords += changes.records();
        hasUnloggedChanges |= changes.update().position() == StoreUpdate.NO_POSITION;
    }

    private boolean isFlushDue() {
        // Tasks that started together are due together. Taking turns leaves the workers their processors.
        long maxDeferralMs = (memory.isBusyFlushing() ? 2 : 1) * limits.maxDeferralMs();
        boolean isRecent = TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - flushedAtNanos) < maxDeferralMs;
        // A flush would make the worker wait for the write that is running.
        boolean mayDefer = !hasUnloggedChanges && (isRecent || writeBehind.isWriting());
        return limits.isReached(unflushedBytes, unflushedRecords, mayDefer)
                || writeBehind.dirtyBytes() > MAX_DIRTY_BYTES;
    }

    @Override
    public void flush() {
        lock.exclusively(writeBehind::startFlush);
        unflushedBytes = 0;
        unflushedRecords = 0;
        hasUnloggedChanges = false;
        flushedAtNanos = clock.nanoTime();
    }

    @Override
    public void spill(String name, boolean isLast) {
        TieredStore store = named(name);
        if (!store.writesBehind()) {
            return;
        }
        memory.needsRoomFor(MAX_DIRTY_BYTES);
        flushedAtNanos = clock.nanoTime(); // small files would only cause more compaction
        long maxBytes = Math.min(MAX_DIRTY_BYTES, memory.maxBytes() / SPILLS_PER_BUDGET);
        lock.exclusively(() -> {
            boolean isDue = isLast ? !store.isComplete() : store.evictableBytes() >= maxBytes;
            if (isDue && store.dirtyBytes() > limits.smallestFileBytes()) {
                store.spill();
                unflushedBytes = 0;
                unflushedRecords = 0;
            } else if (isLast) {
                flush(); // or its write buffer would shrink those of the stores that follow
            }
        });
    }

    @Override
    public CompletableFuture<List<CommittedSnapshot>> freeze(List<String> names) {
        lock.lockExclusively();
        try {
            return writeBehind.readAfterWrite(() -> disk.freeze(names).join());
        } finally {
            lock.unlockExclusively();
        }
    }

    @Override
    public Load prepareLoad(List<Path> files) throws IOException {
        Load load = disk.prepareLoad(files);
        return (name, position, checkpoint) -> replace(name, () -> load.into(name, position, checkpoint));
    }

    @Override
    public void reset(String name) {
        replace(name, () -> disk.reset(name));
    }

    private void replace(String name, Runnable onDisk) {
        TieredStore store = named(name);
        lock.exclusively(() -> {
            store.prepareChange(Optional.empty());
            writeBehind.writeNow();
            onDisk.run();
            store.clear(disk.position(name));
            store.loadMore();
        });
    }

    @Override
    public void publishMetrics(String name, MetricGroup state) {
        named(name).publishMetrics(state);
        disk.publishMetrics(name, state);
    }

    @Override
    public void close() {
        lock.exclusively(() -> LastSteps.take(List.of(writeBehind::close, this::freeMemory, disk::close)));
    }

    private void freeMemory() {
        for (TieredStore store : stores.values()) {
            store.clear(store.position());
            memory.leave(store);
        }
    }
}
