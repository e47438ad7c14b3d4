package io.streamwright.errors;

import java.time.Duration;
import java.util.Collections;
import java.util.EnumSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The response to a transaction error: an action and an optional backoff. Immutable. */
public final class TransactionErrorResponse {

    /** What can be done about an error of a task's transaction, in the order of severity. */
    public enum Action {
        /** Retries the failed call within the open transaction. */
        RETRY,
        /**
         * The transaction is aborted and its records are processed again. If the error has left the producer unusable,
         * this includes {@link #REINITIALIZE}.
         */
        ABORT_AND_REWIND,
        /**
         * Recreates the producer, which ends any open transaction, and reprocesses uncommitted records. For {@link
         * ErrorCategory#INVALID_CONFIGURATION}, this retries in case a missing topic or ACL has been added.
         */
        REINITIALIZE,
        /** The transaction is aborted and this instance of the application stops; its other tasks commit first. */
        SHUTDOWN_CLIENT,
        /** The transaction is aborted and every instance of the application stops; the other tasks commit first. */
        SHUTDOWN_APPLICATION;

        /** Returns the actions that can be taken for an error of the category; the others are refused. */
        public static Set<Action> legalFor(ErrorCategory category) {
            return switch (category) {
                case PRODUCER_RETRIABLE, PRODUCER_REFRESH_RETRIABLE -> from(RETRY);
                case ABORTABLE, APPLICATION_RECOVERABLE, INVALID_CONFIGURATION -> from(ABORT_AND_REWIND);
            };
        }

        /**
         * Returns {@code lightest} and all more severe actions, since each of them also handles any error that {@code
         * lightest} does.
         */
        private static Set<Action> from(Action lightest) {
            return Collections.unmodifiableSet(EnumSet.range(lightest, SHUTDOWN_APPLICATION));
        }
    }

    /**
     * The longest backoff that a response may specify. A longer one is assumed to be a miscalculation and is rejected.
     */
    static final Duration MAX_BACKOFF = Duration.ofDays(365);

    private final Action action;
    private final @Nullable Duration backoff;
    private final Limit limit;

    private TransactionErrorResponse(Action action) {
        this(action, null, Limit.NONE);
    }

    private TransactionErrorResponse(Action action, @Nullable Duration backoff, Limit limit) {
        this.action = action;
        this.backoff = backoff;
        this.limit = limit;
    }

    /** Makes the failed call again: {@link Action#RETRY}. */
    public static TransactionErrorResponse retry() {
        return new TransactionErrorResponse(Action.RETRY);
    }

    /** Aborts the transaction and processes its records again: {@link Action#ABORT_AND_REWIND}. */
    public static TransactionErrorResponse abortAndRewind() {
        return new TransactionErrorResponse(Action.ABORT_AND_REWIND);
    }

    /** Recreates the producer and reprocesses uncommitted records: {@link Action#REINITIALIZE}. */
    public static TransactionErrorResponse reinitialize() {
        return new TransactionErrorResponse(Action.REINITIALIZE);
    }

    /** Stops this instance of the application: {@link Action#SHUTDOWN_CLIENT}. */
    public static TransactionErrorResponse shutdownClient() {
        return new TransactionErrorResponse(Action.SHUTDOWN_CLIENT);
    }

    /** Stops every instance of the application: {@link Action#SHUTDOWN_APPLICATION}. */
    public static TransactionErrorResponse shutdownApplication() {
        return new TransactionErrorResponse(Action.SHUTDOWN_APPLICATION);
    }

    /**
     * Returns a copy with a backoff, which delays only the failed task. Shutdowns ignore it.
     *
     * @param backoff 0 to 365 days
     * @throws IllegalArgumentException if it is negative or longer
     */
    public TransactionErrorResponse withBackoff(Duration backoff) {
        checkBackoff(backoff);
        return new TransactionErrorResponse(action, backoff, limit);
    }

    TransactionErrorResponse with(Limit ofRule) {
        return new TransactionErrorResponse(action, backoff, ofRule);
    }

    static void checkBackoff(Duration backoff) {
        if (backoff.isNegative() || backoff.compareTo(MAX_BACKOFF) > 0) {
            throw new IllegalArgumentException(
                    "a backoff is 0 to " + MAX_BACKOFF.toDays() + " days long, got " + backoff);
        }
    }

    /** Returns the action. */
    public Action action() {
        return action;
    }

    /**
     * Returns how long the task waits before it goes on; empty for the engine's own backoff: {@code retry.backoff.ms}, doubled with
     * each attempt up to a limit, with jitter.
     */
    public Optional<Duration> backoff() {
        return Optional.ofNullable(backoff);
    }

    /**
     * Returns whether the response comes from a rule whose {@link CategoryTransactionErrorHandler.Rule#atMost} limit is not
     * exceeded yet. {@link #equals} ignores this.
     */
    public boolean isWithinLimit() {
        return limit == Limit.WITHIN;
    }

    /**
     * Returns whether this is the shutdown of a rule that has exceeded its limit, and has no {@link
     * CategoryTransactionErrorHandler.Rule#then}. The task then checks for a poison record before it stops. {@link #equals}
     * ignores this.
     */
    public boolean isLimitExceeded() {
        return limit == Limit.EXCEEDED;
    }

    /** Returns whether the action can be taken for an error of the category; see {@link Action#legalFor}. */
    public boolean isLegalFor(ErrorCategory category) {
        return Action.legalFor(category).contains(action);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other
                || (other instanceof TransactionErrorResponse that
                        && action == that.action
                        && Objects.equals(backoff, that.backoff));
    }

    @Override
    public int hashCode() {
        return Objects.hash(action, backoff);
    }

    @Override
    public String toString() {
        return backoff == null ? action.toString() : action + " after " + backoff;
    }

    /** How a response relates to the attempt limit of the rule that gave it. */
    enum Limit {
        NONE,
        WITHIN,
        EXCEEDED
    }
}
