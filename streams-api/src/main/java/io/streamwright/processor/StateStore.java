package io.streamwright.processor;

import io.streamwright.query.Position;
import io.streamwright.query.PositionBound;
import io.streamwright.query.Query;
import io.streamwright.query.QueryConfig;
import io.streamwright.query.QueryResult;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * A state store of one task.
 *
 * <p>Use it only on the task's worker thread. The engine also opens, restores and closes custom stores.
 */
public interface StateStore {

    /** Returns the name, unique within the topology. */
    String name();

    /**
     * Opens the store. Called once, before restoration.
     *
     * <p>To be restored from a changelog, the store must call {@link StateStoreContext#register(StateStore,
     * StateRestoreCallback)}.
     *
     * @param root the store that processors use: either this store or the engine's wrapper around it
     */
    void init(StateStoreContext context, StateStore root);

    /**
     * Persists all writes so far, together with the corresponding changelog offsets.
     *
     * @param changelogOffsets for each changelog partition, the offset after the last record applied to the store;
     *     empty if the store has no changelog
     */
    default void commit(Map<TopicPartition, Long> changelogOffsets) {
        flush();
    }

    /**
     * Persists all writes so far. Called by the default {@link #commit}.
     *
     * @deprecated override {@link #commit}
     */
    @Deprecated
    default void flush() {}

    /**
     * Returns whether the store persists its own changelog offsets.
     *
     * @deprecated the engine tracks the offsets of all stores
     */
    @Deprecated
    default boolean managesOffsets() {
        return false;
    }

    /**
     * Returns the changelog offset that the store's durable content reflects.
     *
     * @return null if the store does not know, and so has to be restored from the beginning
     */
    default @Nullable Long committedOffset(TopicPartition partition) {
        return null;
    }

    /** Closes the store; closing again does nothing. */
    void close();

    /** Returns whether the store's data survives a restart of the process. */
    boolean persistent();

    /** Returns whether the store can be read and written. */
    boolean isOpen();

    /**
     * Executes an interactive query (KIP-796).
     *
     * @param positionBound the position that the store must have reached
     * @return the result or a failure; the default implementation fails with {@code UNKNOWN_QUERY_TYPE}
     */
    default <R> QueryResult<R> query(Query<R> query, PositionBound positionBound, QueryConfig config) {
        return QueryResult.forUnknownQueryType(query, this);
    }

    /**
     * Returns the input offsets up to which the store has been updated.
     *
     * @throws UnsupportedOperationException if the store does not track its position
     */
    default Position getPosition() {
        throw new UnsupportedOperationException(getClass().getName() + " does not track its position");
    }

    /** Returns the approximate memory used by uncommitted writes, in bytes, or 0 if unknown. */
    default long approximateNumUncommittedBytes() {
        return 0;
    }
}
