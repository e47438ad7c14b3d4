package io.streamwright.query;

/**
 * An interactive query on a store. Built-in stores support the queries in this package, and fail any other with {@link
 * FailureReason#UNKNOWN_QUERY_TYPE}.
 *
 * @param <R> the result type
 */
public interface Query<R> {}
