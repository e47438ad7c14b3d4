package io.streamwright.query;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A failed query result. Not thread-safe. */
final class FailedQueryResult<R> extends AbstractQueryResult<R> {
    private final FailureReason reason;
    private final String message;

    FailedQueryResult(FailureReason reason, String message) {
        this.reason = Objects.requireNonNull(reason, "failureReason cannot be null");
        this.message = message;
    }

    @Override
    public boolean isSuccess() {
        return false;
    }

    @Override
    public FailureReason getFailureReason() {
        return reason;
    }

    @Override
    public String getFailureMessage() {
        return message;
    }

    @Override
    public @Nullable R getResult() {
        throw new IllegalArgumentException("the query has no result, as it failed with " + reason + ": " + message);
    }

    @Override
    public String toString() {
        return "QueryResult(failureReason=" + reason + ", message=" + message + ", position=" + getPosition()
                + ", executionInfo=" + getExecutionInfo() + ")";
    }
}
