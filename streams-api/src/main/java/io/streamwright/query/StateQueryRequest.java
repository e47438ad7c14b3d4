package io.streamwright.query;

import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.kafka.common.IsolationLevel;
import org.jspecify.annotations.Nullable;

/**
 * An immutable request to run a query on a store (KIP-796). By default it covers all partitions on this instance.
 *
 * @param <R> the result type of one partition
 */
public class StateQueryRequest<R> {

    private final String storeName;
    private final Query<R> query;
    private final PositionBound positionBound;
    /** The store partitions to query; null for all partitions on this instance. */
    private final @Nullable Set<Integer> partitions;

    private final boolean executionInfo;
    private final boolean active;
    private final @Nullable IsolationLevel isolationLevel;

    private StateQueryRequest(
            String storeName,
            Query<R> query,
            PositionBound positionBound,
            @Nullable Set<Integer> partitions,
            boolean executionInfo,
            boolean active,
            @Nullable IsolationLevel isolationLevel) {
        this.storeName = storeName;
        this.query = query;
        this.positionBound = positionBound;
        this.partitions = partitions;
        this.executionInfo = executionInfo;
        this.active = active;
        this.isolationLevel = isolationLevel;
    }

    /** Starts building a request for the named store. */
    public static InStore inStore(String name) {
        return new InStore(Objects.requireNonNull(name, "name cannot be null"));
    }

    /** Returns a copy that fails on partitions that have not reached the given bound. */
    public StateQueryRequest<R> withPositionBound(PositionBound newPositionBound) {
        Objects.requireNonNull(newPositionBound, "positionBound cannot be null");
        return new StateQueryRequest<>(
                storeName, query, newPositionBound, partitions, executionInfo, active, isolationLevel);
    }

    /** Returns a copy that queries all partitions on this instance. */
    public StateQueryRequest<R> withAllPartitions() {
        return new StateQueryRequest<>(storeName, query, positionBound, null, executionInfo, active, isolationLevel);
    }

    /** Returns a copy that queries the given partitions. Those not on this instance yield a failed result. */
    public StateQueryRequest<R> withPartitions(Set<Integer> newPartitions) {
        return new StateQueryRequest<>(
                storeName, query, positionBound, Set.copyOf(newPartitions), executionInfo, active, isolationLevel);
    }

    /** Returns a copy that records execution details, see {@link QueryResult#getExecutionInfo}. */
    public StateQueryRequest<R> enableExecutionInfo() {
        return new StateQueryRequest<>(storeName, query, positionBound, partitions, true, active, isolationLevel);
    }

    /**
     * Returns a copy that only running active tasks may serve, not standby or restoring tasks. The position bound is
     * then ignored.
     */
    public StateQueryRequest<R> requireActive() {
        return new StateQueryRequest<>(
                storeName, query, positionBound, partitions, executionInfo, true, isolationLevel);
    }

    /** Returns a copy with the given isolation level (KIP-892). Only code that a task is running can see uncommitted data, that of its task, and {@code READ_COMMITTED} hides it. */
    public StateQueryRequest<R> withIsolationLevel(IsolationLevel newIsolationLevel) {
        Objects.requireNonNull(newIsolationLevel, "isolationLevel cannot be null");
        return new StateQueryRequest<>(
                storeName, query, positionBound, partitions, executionInfo, active, newIsolationLevel);
    }

    /** Returns the store's name. */
    public String getStoreName() {
        return storeName;
    }

    /** Returns the position that a partition must have reached to serve the query. */
    public PositionBound getPositionBound() {
        return positionBound;
    }

    /** Returns the query. */
    public Query<R> getQuery() {
        return query;
    }

    /** Returns whether the request covers all partitions on this instance. */
    public boolean isAllPartitions() {
        return partitions == null;
    }

    /**
     * Returns the partitions to query.
     *
     * @throws IllegalStateException if the request covers all partitions
     */
    public Set<Integer> getPartitions() {
        Set<Integer> some = partitions;
        if (some == null) {
            throw new IllegalStateException("the request is for all partitions: check isAllPartitions() first");
        }
        return some;
    }

    /** Returns whether execution details are recorded. */
    public boolean executionInfoEnabled() {
        return executionInfo;
    }

    /** Returns whether only running active tasks may serve the query. */
    public boolean isRequireActive() {
        return active;
    }

    /** Returns the isolation level, or empty if {@code default.interactive.query.isolation.level} applies. */
    public Optional<IsolationLevel> isolationLevel() {
        return Optional.ofNullable(isolationLevel);
    }

    /** A partly built request, which has a store name but no query yet. */
    public static class InStore {

        private final String name;

        private InStore(String name) {
            this.name = name;
        }

        /** Creates a request to run the given query on the store. */
        public <R> StateQueryRequest<R> withQuery(Query<R> query) {
            return new StateQueryRequest<>(
                    name,
                    Objects.requireNonNull(query, "query cannot be null"),
                    PositionBound.unbounded(),
                    null,
                    false,
                    false,
                    null);
        }
    }
}
