package io.streamwright.query;

/** The reason why a query failed on a store partition. */
public enum FailureReason {
    /** The store does not support this query type. */
    UNKNOWN_QUERY_TYPE,
    /** The store is being opened or restored; see the failure message. Retry later. */
    NOT_ACTIVE,
    /** The store has not yet reached the request's {@link PositionBound}. Retry later. */
    NOT_UP_TO_BOUND,
    /** The partition is not on this instance, or its task is migrating. Query its owner or retry later. */
    NOT_PRESENT,
    /** The store has no such partition. */
    DOES_NOT_EXIST,
    /** The store failed while executing the query; see the failure message. */
    STORE_EXCEPTION
}
