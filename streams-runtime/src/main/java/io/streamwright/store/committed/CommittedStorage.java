package io.streamwright.store.committed;

import io.streamwright.metrics.MetricGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * Holds the committed entries and changelog positions of some of a task's stores.
 *
 * <p>Confined to the task's thread.
 */
public interface CommittedStorage extends AutoCloseable {

    /** Returns the entries of a store. */
    CommittedStore store(String name);

    /**
     * Returns the next changelog offset to apply to a store, as saved by its last write; empty if it was never written.
     */
    OptionalLong position(String name);

    /**
     * Returns the saved record of when a store was last up to date with its changelog, as found when this storage was
     * opened; empty if there was none.
     */
    default Optional<Checkpoint> initialCheckpoint(String name) {
        return Optional.empty();
    }

    /** Does the slow part of writing a {@link StoreUpdate.Large} update, without a lock or any effect. Returns the update to write instead. */
    default StoreUpdate prepare(StoreUpdate update) {
        return update;
    }

    /** Writes the entries and changelog offsets of all updates atomically. They can be read only during the call. */
    void write(List<StoreUpdate> updates);

    /** Writes and flushes a large update, whose keys are distinct and ascending. */
    default void writeInBulk(StoreUpdate update) {
        write(List.of(update));
        flush();
    }

    /** Starts making the writes so far survive a crash, if the storage can; does not wait for it. */
    default void flush() {}

    /**
     * Moves a store's entries from the heap to the disk, if the storage has both. A bulk restore calls this after each
     * write, so that it needs little heap and evicts nothing of running tasks.
     *
     * @param isLast whether the restore has reached its end
     */
    default void spill(String name, boolean isLast) {}

    /**
     * Takes a view of the last write for a long scan, which then costs later writes nothing. Any thread may call this
     * while no write is in progress. The result waits only for the local disk.
     */
    default CompletableFuture<List<CommittedSnapshot>> freeze(List<String> names) {
        return CompletableFuture.completedFuture(
                names.stream().map(name -> store(name).snapshot()).toList());
    }

    /**
     * Does the part of loading {@link TableFiles} that needs no store. Any thread may call this, also after {@link #close}.
     *
     * @param files with ascending, disjoint key ranges; the load may take them away
     * @throws UnsupportedOperationException if the entries are kept by the user's code
     */
    default Load prepareLoad(List<Path> files) throws IOException {
        throw new UnsupportedOperationException(getClass().getSimpleName() + " cannot load files");
    }

    /** Empties a store and sets its position to zero, for a restore from the start. */
    void reset(String name);

    /** Adds what this storage can measure about a store to that store's metrics. */
    default void publishMetrics(String name, MetricGroup state) {}

    /** Makes everything written durable and releases the storage. */
    @Override
    void close();

    /** Entries that are ready to become the content of a store. */
    interface Load {
        /** Fills an empty store. A crash leaves it empty or complete; after an exception it must be reset. */
        void into(String name, long position, Checkpoint checkpoint);
    }
}
