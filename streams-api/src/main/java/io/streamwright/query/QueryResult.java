package io.streamwright.query;

import io.streamwright.processor.StateStore;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of a query on one store partition. Not thread-safe. */
public interface QueryResult<R> {

    /** Creates a successful result, whose value may be null. */
    static <R> QueryResult<R> forResult(@Nullable R result) {
        return new SucceededQueryResult<>(result);
    }

    /** Creates a failed result. */
    static <R> QueryResult<R> forFailure(FailureReason failureReason, String failureMessage) {
        return new FailedQueryResult<>(failureReason, failureMessage);
    }

    /** Creates a failed result for a query type that the store does not support. */
    static <R> QueryResult<R> forUnknownQueryType(Query<R> query, StateStore store) {
        return forFailure(
                FailureReason.UNKNOWN_QUERY_TYPE,
                "store " + store.name() + " of " + store.getClass() + " does not support "
                        + query.getClass().getName());
    }

    /**
     * Creates a failed result for a store that has not reached the position bound.
     *
     * @param partition the store's partition, or null if the store is not open yet
     */
    static <R> QueryResult<R> notUpToBound(
            Position currentPosition, PositionBound positionBound, @Nullable Integer partition) {
        return forFailure(
                FailureReason.NOT_UP_TO_BOUND,
                partition == null
                        ? "the store is not open yet, so it has not reached " + positionBound
                        : "partition " + partition + " is at " + currentPosition + ", which has not reached "
                                + positionBound);
    }

    /** Adds a line of execution details. */
    void addExecutionInfo(String message);

    /** Sets the store's position at the time of the query. */
    void setPosition(Position position);

    /** Returns whether the query succeeded. */
    boolean isSuccess();

    /** Returns whether the query failed. */
    boolean isFailure();

    /** Returns the execution details; empty unless the request enabled them. */
    List<String> getExecutionInfo();

    /** Returns the store's position at the time of the query, or null if it was not set. */
    @Nullable
    Position getPosition();

    /**
     * Returns the reason for the failure.
     *
     * @throws IllegalArgumentException if the query succeeded
     */
    FailureReason getFailureReason();

    /**
     * Returns a description of the failure.
     *
     * @throws IllegalArgumentException if the query succeeded
     */
    String getFailureMessage();

    /**
     * Returns the result, which may be null.
     *
     * @throws IllegalArgumentException if the query failed
     */
    @Nullable
    R getResult();
}
