package io.streamwright.transaction;

import io.streamwright.errors.ErrorCategory;
import io.streamwright.errors.ErrorClassifier;
import io.streamwright.errors.TransactionErrorContext;
import io.streamwright.errors.TransactionErrorResponse;
import io.streamwright.errors.TransactionErrorResponse.Action;
import io.streamwright.loop.Interrupts;
import io.streamwright.processor.TaskId;
import io.streamwright.store.committed.StoreInvariantException;
import io.streamwright.transaction.FailedWork.Exhaustion;
import io.streamwright.transaction.FailedWork.SearchStep;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Maps a failed log call to an error category and a recovery action (KIP-1050).
 *
 * <p><b>Rule: the handler is asked once about each error, and its response is followed.</b> A response states an intent, and
 * the action is the mildest one that fulfils it. The policy decides by itself only when the handler is exhausted:
 *
 * <ul>
 *   <li>A rule without {@code then} has exceeded its limit. The task then stops, unless it has a {@linkplain #wayOn way on}.
 *   <li>A record has kept aborting for {@code task.timeout.ms} under responses that have no limit. It may then be poison.
 * </ul>
 *
 * <p>A {@linkplain TransactionFailedException#isLocal local} failure stops only this instance, also if the response is to stop all.
 *
 * <p>Confined to the task's worker.
 */
final class RecoveryPolicy {
    private static final long NOT_RETRYING = Long.MIN_VALUE;

    private final TaskId task;
    private final String transactionalId;
    private final ErrorRules rules;
    private final AtomicLong instanceCommits;
    private final FailedWork work;
    private final FailureCounts counts = new FailureCounts();
    private long retryingSinceMs = NOT_RETRYING;

    /** How many aborts the handler allows, once it has shown that. */
    private int abortLimit = Integer.MAX_VALUE;

    /** The value of {@link #instanceCommits} at the first of the counted application-recoverable errors. */
    private long instanceCommitsSeen;

    RecoveryPolicy(TransactionResources resources, FailedWork work) {
        this.task = resources.task();
        this.transactionalId = resources.writer().transactionalId();
        this.rules = resources.errors();
        this.instanceCommits = resources.instanceCommits();
        this.work = work;
    }

    /**
     * Classifies an error and asks the handler how to recover.
     *
     * @param offsets the input offsets at which the transaction began
     * @param nowMs monotonic time
     */
    Recovery decide(TransactionError error, Map<TopicPartition, Long> offsets, long nowMs) {
        Failure failure = new Failure(error, ErrorCategory.INVALID_CONFIGURATION, 1, Optional.empty(), false, nowMs);
        Interrupts.clearLeftOver(task);
        Recovery decided;
        try {
            failure = count(error, classify(error.cause(), error.call()), nowMs);
            decided = error.cause() instanceof StoreInvariantException
                    ? stop(Action.SHUTDOWN_CLIENT, failure, "")
                    : follow(callHandler(failure, offsets), failure);
        } catch (IllegalStateException invalidResponse) {
            error.cause().addSuppressed(invalidResponse);
            decided = stop(Action.SHUTDOWN_CLIENT, failure, "; " + invalidResponse.getMessage());
        }
        rules.listener()
                .transactionFailed(
                        task,
                        error.call().name().toLowerCase(Locale.ROOT).replace('_', ' '),
                        error.call() == LogCall.OPEN || error.call() == LogCall.RESTORE,
                        error.cause(),
                        failure.category,
                        failure.attempt,
                        decided.action());
        return decided;
    }

    /** Counts an error. A retriable one becomes application-recoverable whenever {@code task.timeout.ms} has passed. */
    private Failure count(TransactionError error, ErrorCategory classified, long nowMs) {
        boolean isRetriable = classified == ErrorCategory.PRODUCER_RETRIABLE
                || classified == ErrorCategory.PRODUCER_REFRESH_RETRIABLE;
        boolean isLongOutage = isRetriable && !isWithinTaskTimeout(nowMs);
        if (isLongOutage) {
            retryingSinceMs = nowMs;
        }
        ErrorCategory category = isLongOutage ? ErrorCategory.APPLICATION_RECOVERABLE : classified;
        // An outage of the log must not add to the count of a record for which user code throws.
        Optional<Object> suspect = error.mayBeCausedByRecord()
                ? work.suspectOf(error).map(unit -> List.of(unit, error.isOfLog()))
                : Optional.empty();
        int attempt = counts.add(category, error.isOfLog(), suspect, nowMs);
        if (category == ErrorCategory.APPLICATION_RECOVERABLE && attempt == 1) {
            instanceCommitsSeen = instanceCommits.get();
        }
        boolean mayLast = isLongOutage
                ? instanceCommits.get() != instanceCommitsSeen
                : RestartRequests.in(error.cause()).isPresent() && isWithinTaskTimeout(nowMs);
        return new Failure(error, category, attempt, suspect, mayLast, nowMs);
    }

    private Recovery follow(TransactionErrorResponse response, Failure failure) {
        Action wanted = response.action();
        boolean stops = wanted == Action.SHUTDOWN_CLIENT || wanted == Action.SHUTDOWN_APPLICATION;
        if (stops && !response.isLimitExceeded()) {
            return stop(wanted, failure, "");
        }
        Action action = fulfilling(stops ? Action.ABORT_AND_REWIND : wanted, failure);
        SearchStep step = action == Action.RETRY ? SearchStep.NONE : wayOn(response, failure);
        if (stops && step == SearchStep.NONE) {
            return stop(wanted, failure, "");
        }
        long waitMs = response.backoff().map(Duration::toMillis).orElseGet(() -> backoffMs(step, failure));
        return new Recovery(failure.category, action, failure.atMs + waitMs, step == SearchStep.PROBE, null);
    }

    private static Action fulfilling(Action intent, Failure failure) {
        return switch (failure.category) {
            case PRODUCER_RETRIABLE, PRODUCER_REFRESH_RETRIABLE, ABORTABLE ->
                intent == Action.RETRY && !failure.error.call().isRepeatable() ? Action.ABORT_AND_REWIND : intent;
            case APPLICATION_RECOVERABLE, INVALID_CONFIGURATION -> Action.REINITIALIZE;
        };
    }

    /** Prepares the repetition of the failed work, and returns {@code NONE} unless there is a reason to expect more of it. */
    private SearchStep wayOn(TransactionErrorResponse response, Failure failure) {
        if (failure.mayLast && response.isLimitExceeded()) {
            counts.restart(failure.category, failure.suspect);
            return SearchStep.REPEAT;
        }
        if (failure.error.isTimeout()) {
            return work.shrink() ? SearchStep.REPEAT : SearchStep.NONE;
        }
        if (failure.category != ErrorCategory.ABORTABLE || !failure.error.mayBeCausedByRecord()) {
            return SearchStep.NONE;
        }
        SearchStep step = work.search(failure.error, exhaustion(response, failure));
        if (step == SearchStep.VERDICT) {
            counts.restart(failure.category, failure.suspect);
        }
        return step;
    }

    private Exhaustion exhaustion(TransactionErrorResponse response, Failure failure) {
        if (response.isLimitExceeded()) {
            abortLimit = Math.min(abortLimit, failure.attempt - 1);
            int ownAborts = failure.suspect
                    .map(id -> counts.abortsOf(id, failure.error.isOfLog()))
                    .orElse(0);
            return ownAborts > abortLimit ? Exhaustion.BY_SUSPECT : Exhaustion.BY_TASK;
        }
        boolean isOverdue = !response.isWithinLimit()
                && failure.suspect.isPresent()
                && counts.abortingForMs(failure.suspect.get(), failure.atMs) >= rules.taskTimeoutMs();
        return isOverdue ? Exhaustion.BY_SUSPECT : Exhaustion.NONE;
    }

    /** An error that may pass needs time, or it would use up the handler's attempts at once. One that the work causes does not. */
    private long backoffMs(SearchStep step, Failure failure) {
        boolean isCausedByWork = step == SearchStep.VERDICT
                || (step == SearchStep.REPEAT && (failure.error.isTimeout() || failure.error.provesBadRecord()));
        return isCausedByWork ? 0 : rules.backoffMs(Math.max(failure.attempt, counts.sinceCommit()));
    }

    /** Returns how long to wait before the next try, in milliseconds: doubled with each failure, up to a second. */
    long backoffMs() {
        return rules.backoffMs(counts.sinceCommit());
    }

    /** The first call after a commit starts the timeout. */
    private boolean isWithinTaskTimeout(long nowMs) {
        if (retryingSinceMs == NOT_RETRYING) {
            retryingSinceMs = nowMs;
        }
        return nowMs - retryingSinceMs < rules.taskTimeoutMs();
    }

    /**
     * Returns the category that the configured {@code transaction.error.classifier} gives an error.
     *
     * @throws IllegalStateException if it throws or returns null; nothing else escapes, so every error gets a decision
     */
    private ErrorCategory classify(Throwable error, LogCall call) {
        String name = rules.classifier().getClass().getName();
        @Nullable ErrorCategory category;
        try {
            ErrorClassifier classifier =
                    call == LogCall.ABORT ? rules.classifier().whileAborting() : rules.classifier();
            category = classifier.classify(error, call.api());
        } catch (Throwable e) {
            throw new IllegalStateException(
                    "the transaction.error.classifier " + name + " threw an exception: " + e, e);
        }
        if (category == null) {
            throw new IllegalStateException("the transaction.error.classifier " + name + " returned null");
        }
        return category;
    }

    /**
     * Asks the configured {@code transaction.error.handler} how to recover from an error.
     *
     * @throws IllegalStateException if it throws, or its response is null or illegal for the error's category; nothing
     *     else escapes
     */
    private TransactionErrorResponse callHandler(Failure failure, Map<TopicPartition, Long> offsets) {
        var context = new TransactionErrorContext(
                task, failure.category, failure.error.call().api(), failure.attempt, offsets, failure.error.cause());
        String name = rules.handler().getClass().getName();
        @Nullable TransactionErrorResponse response;
        try {
            response = rules.handler().handle(context);
        } catch (Throwable e) {
            throw new IllegalStateException("the transaction.error.handler " + name + " threw an exception: " + e, e);
        }
        if (response == null || !response.isLegalFor(context.category())) {
            throw new IllegalStateException("the transaction.error.handler " + name + " returned " + response
                    + " to an error of category " + context.category() + "; legal are "
                    + Action.legalFor(context.category()));
        }
        return response;
    }

    private Recovery stop(Action wanted, Failure failure, String more) {
        boolean isLocal = failure.category == ErrorCategory.INVALID_CONFIGURATION && failure.error.isOfUnwrittenSink();
        Action action = isLocal ? Action.SHUTDOWN_CLIENT : wanted;
        Throwable error = failure.error.cause();
        String tries = failure.attempt > 1
                ? "; it came back " + failure.attempt
                        + " times without a commit in between, so trying again cannot help"
                : "";
        String message = "transaction " + transactionalId + " failed with category " + failure.category + ": " + error
                + tries + Remedy.of(error, transactionalId) + more;
        return new Recovery(
                failure.category,
                action,
                failure.atMs + backoffMs(),
                false,
                new TransactionFailedException(
                        message, failure.category, action == Action.SHUTDOWN_APPLICATION, isLocal, error));
    }

    /** Resets the failure counts and the task timeout after a commit. */
    void progressed() {
        rules.listener().committed(task);
        instanceCommits.incrementAndGet();
        counts.committed();
        retryingSinceMs = NOT_RETRYING;
    }

    /**
     * An error that has been classified and counted.
     *
     * @param suspect the only unit of work that can have caused it, if that is known
     * @param mayLast whether repeating it is no reason to stop: it is the outage of one task while others commit, or user code
     *     asks for a restart within {@code task.timeout.ms}, as it may in Kafka Streams
     */
    private record Failure(
            TransactionError error,
            ErrorCategory category,
            int attempt,
            Optional<Object> suspect,
            boolean mayLast,
            long atMs) {}
}
