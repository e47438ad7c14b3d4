package io.streamwright.store.memory;

import com.google.common.util.concurrent.Uninterruptibles;
import io.streamwright.loop.BlockingCalls;
import io.streamwright.processor.TaskId;
import io.streamwright.store.committed.CommittedStorage;
import io.streamwright.store.committed.StoreInvariantException;
import io.streamwright.store.committed.StoreUpdate;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the dirty entries of a task's stores to disk, many commits in one atomic batch with their changelog positions.
 *
 * <p>One batch is in flight at a time. A batch that fails is kept and written again before any later one, so the disk
 * always equals some commit. Guarded by the lock of the task's storage; the background thread sees only its batch.
 */
final class WriteBehind implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(WriteBehind.class);

    private final TaskId task;
    private final CommittedStorage disk;
    private final StateMemory memory;
    private final BlockingCalls background;
    private final List<ResidentEntries> stores = new ArrayList<>();

    /** The memory of the pending batch. */
    private final Queue<EntryArena> arenas = new ConcurrentLinkedQueue<>();

    /**
     * The action that writes the latest batch of changes, kept for a retry until the batch is known to be on disk; null
     * if no batch is pending. Volatile: the background thread clears it, so that an idle task holds no batch.
     */
    private volatile @Nullable Runnable unconfirmed;
    /** The background write of the pending batch of changes; null if none was started or its result has been read. */
    private @Nullable Future<?> attempt;
    /** The turn of the pending batch; null if it needs none, or has been hurried. */
    private WriteTurns.@Nullable Turn turn;
    /**
     * Whether a commit has been only partly applied. The entries in memory must then not be written to disk.
     */
    private boolean isTorn;

    WriteBehind(TaskId task, CommittedStorage disk, StateMemory memory) {
        this.memory = memory;
        this.task = task;
        this.disk = disk;
        this.background = new BlockingCalls("streamwright-write-behind-" + task);
    }

    void add(ResidentEntries store) {
        stores.add(store);
    }

    /** Applies a commit to memory. If that fails halfway, as when the heap runs out, nothing more is written to disk. */
    void applyWhole(List<CommitChanges> commit, Consumer<CommitChanges> apply) {
        requireWhole();
        isTorn = true;
        commit.forEach(apply);
        isTorn = false;
    }

    /** Writes all commits, and then one that does not pass the memory. It cannot be repeated, so after its failure nothing more is written. */
    void writeThrough(List<StoreUpdate> commit) {
        writeNow();
        isTorn = true;
        disk.write(commit);
        isTorn = false;
    }

    private void requireWhole() {
        if (isTorn) {
            throw new StoreInvariantException("task " + task + " failed while applying a commit to its state;"
                    + " restart the application: the state on disk is intact, and the changelog holds the rest");
        }
    }

    long dirtyBytes() {
        long bytes = 0;
        for (ResidentEntries store : stores) {
            bytes += store.table().dirtyBytes();
        }
        return bytes;
    }

    /** Starts writing and flushing all commits in the background. Waits only for the previous batch. */
    void startFlush() {
        await();
        Runnable write = takeBatchInTurn();
        start(() -> {
            write.run();
            disk.flush();
        });
    }

    /** Like {@link #startFlush}, but leaves the commits in the disk's write buffers, where a crash loses them. */
    void startWrite() {
        await();
        start(takeBatchInTurn());
    }

    /** Empties one store's memory, and starts writing its changes in bulk. Only a restore may advance one store alone. */
    void startMove(ResidentEntries store) {
        await();
        requireWhole();
        if (store.isDirty()) {
            StoreUpdate update = inFlight(store.takeAll());
            start(() -> disk.writeInBulk(update));
        }
    }

    /** Like {@link #startWrite}, and then reads the disk before any later commit reaches it. */
    <T> CompletableFuture<T> readAfterWrite(Supplier<T> read) {
        await();
        Runnable write = takeBatchInTurn();
        var result = new CompletableFuture<T>();
        start(() -> {
            try {
                write.run();
                if (!result.isDone()) { // the retry of a failed batch has no reader
                    result.complete(read.get());
                }
            } catch (Throwable e) {
                result.completeExceptionally(e);
                throw e;
            }
        });
        return result;
    }

    private void start(Runnable write) {
        unconfirmed = write;
        FutureTask<Boolean> started = new FutureTask<>(() -> runCounted(write), true);
        background.execute(started);
        attempt = started;
    }

    /** Returns whether a batch is being written in the background. */
    boolean isWriting() {
        return attempt != null && !attempt.isDone();
    }

    private void runCounted(Runnable flush) {
        memory.flushStarted();
        try {
            flush.run();
            confirmed();
        } finally {
            memory.flushEnded();
        }
    }

    /** Writes all commits on the calling thread. Afterwards, reading the disk gives the last commit. */
    void writeNow() {
        await();
        unconfirmed = takeBatch();
        await();
    }

    /** Waits for the batch in flight, and writes it on the calling thread if it failed. */
    void await() {
        if (turn != null) {
            turn.hurry();
            turn = null;
        }
        Future<?> started = attempt;
        attempt = null;
        if (started != null) {
            try {
                Uninterruptibles.getUninterruptibly(started);
            } catch (ExecutionException e) {
                LOG.warn("task={} writing state in the background failed; retrying", task, e.getCause());
            }
        }
        Runnable failed = unconfirmed;
        if (failed != null) {
            failed.run();
            confirmed();
        }
    }

    private StoreUpdate inFlight(ResidentEntries.Unwritten changes) {
        arenas.add(changes.arena());
        return changes.update();
    }

    private void confirmed() {
        unconfirmed = null;
        for (EntryArena arena = arenas.poll(); arena != null; arena = arenas.poll()) {
            arena.recycle();
        }
    }

    private Runnable takeBatchInTurn() {
        WriteTurns.Turn next = memory.turns().turnFor(dirtyBytes());
        turn = next;
        Runnable write = takeBatch();
        return () -> next.run(write);
    }

    private Runnable takeBatch() {
        requireWhole();
        List<StoreUpdate> batch = new ArrayList<>();
        for (ResidentEntries store : stores) {
            if (store.isDirty()) {
                batch.add(inFlight(store.copyDirty()));
            }
        }
        Runnable write = batch.isEmpty() ? () -> {} : () -> disk.write(batch);
        // Last, because copying can run out of memory, and a clean entry that is in no batch would be lost.
        stores.forEach(ResidentEntries::markClean);
        return write;
    }

    /** Writes the committed changes that are still only in memory to disk, and stops the background thread. */
    @Override
    public void close() {
        try (background) {
            writeNow();
        }
    }
}
