package io.streamwright.store.committed;

import io.streamwright.metrics.MetricGroup;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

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

    /** Writes the entries and changelog offsets of all updates atomically. */
    void write(List<StoreUpdate> updates);

    /** Starts making the writes so far survive a crash, if the storage can; does not wait for it. */
    default void flush() {}

    /**
     * Moves a store's entries from the heap to the disk, if the storage has both. A bulk restore calls this after each
     * write, so that it needs little heap and evicts nothing of running tasks.
     *
     * @param isLast whether the restore has reached its end
     */
    default void spill(String name, boolean isLast) {}

    /** Empties a store and sets its position to zero, for a restore from the start. */
    void reset(String name);

    /** Adds what this storage can measure about a store to that store's metrics. */
    default void publishMetrics(String name, MetricGroup state) {}

    /** Makes everything written durable and releases the storage. */
    @Override
    void close();
}
