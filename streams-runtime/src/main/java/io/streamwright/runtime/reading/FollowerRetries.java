package io.streamwright.runtime.reading;

import com.google.common.util.concurrent.Uninterruptibles;
import io.streamwright.errors.ErrorCategory;
import io.streamwright.errors.StreamsException;
import io.streamwright.errors.TransactionApi;
import io.streamwright.loop.Causes;
import io.streamwright.store.committed.StoreInvariantException;
import io.streamwright.transaction.ErrorRules;
import io.streamwright.transaction.LogCallFailedException;
import io.streamwright.transaction.RetryPolicy;
import java.util.OptionalLong;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.errors.InterruptException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Retries failed updates of standby and global stores. Errors of the log, and those of user code that have a category, are
 * retried as {@link RetryPolicy} allows, and others if the uncaught exception handler asks for it. A {@link
 * StoreInvariantException} is always fatal.
 *
 * <p>Confined to the thread that updates the stores. Any thread may call {@link #wakeup}.
 */
public final class FollowerRetries {
    private static final Logger LOG = LoggerFactory.getLogger(FollowerRetries.class);
    private static final long STOPPED = Long.MAX_VALUE;

    private final Supplier<String> subject;
    private final BooleanSupplier positioned;
    private final BooleanSupplier caughtUp;
    private final ErrorRules errors;
    private final Supervisor supervisor;
    private final RetryPolicy pollRetries;
    private final Semaphore wakeups = new Semaphore(0);
    private long notBeforeMs = Long.MIN_VALUE;
    private boolean justFailed;
    private boolean stuck;
    private Consumer<Boolean> onStuck = _ -> {};

    /**
     * Creates the retry state for a thread that updates standby or global stores. The first attempt is not delayed.
     *
     * @param subject describes the topics being read, for log and error messages
     * @param positioned whether the lookups that precede reading have succeeded
     * @param caughtUp whether the stores have reached the end offsets that those lookups found
     */
    public FollowerRetries(
            Supplier<String> subject,
            BooleanSupplier positioned,
            BooleanSupplier caughtUp,
            ErrorRules errors,
            Supervisor supervisor) {
        this.subject = subject;
        this.positioned = positioned;
        this.caughtUp = caughtUp;
        this.errors = errors;
        this.supervisor = supervisor;
        this.pollRetries = RetryPolicy.forPolls(errors);
    }

    /**
     * Runs {@code step}, or waits for up to {@code maxWaitMs} during a backoff. Returns true if it did any work or
     * threw.
     */
    public boolean attempt(BooleanSupplier step, long nowMs, long maxWaitMs) {
        if (nowMs < notBeforeMs) {
            long waitMs = Math.min(nowMs + maxWaitMs, notBeforeMs) - nowMs;
            if (Uninterruptibles.tryAcquireUninterruptibly(wakeups, waitMs, TimeUnit.MILLISECONDS)) {
                wakeups.drainPermits();
            }
            return false;
        }
        try {
            boolean worked = step.getAsBoolean();
            // Waiting for a lookup proves nothing, nor does the first poll, which returns before the log has responded.
            if (positioned.getAsBoolean()) {
                setStuck(stuck && !caughtUp.getAsBoolean());
                if (!justFailed && (!stuck || nowMs > notBeforeMs + RetryPolicy.REFETCH_MS)) {
                    pollRetries.succeeded();
                }
                justFailed = false;
            }
            return worked;
        } catch (Throwable e) {
            failed(e, nowMs);
            return true;
        }
    }

    /**
     * Handles a failed store update: schedules a retry after a backoff, or stops all further attempts if the error is
     * not to be retried.
     */
    public void failed(Throwable error, long nowMs) {
        justFailed = true;
        if (isStopped()) {
            LOG.warn("following {} failed again during the shutdown", subject.get(), error);
        } else if (error instanceof InterruptException) {
            LOG.debug("reading {} was interrupted", subject.get(), error); // the run loop clears and reports it
        } else if (error instanceof StoreInvariantException invariant) {
            setStuck(true);
            notBeforeMs = STOPPED;
            supervisor.fatal(invariant);
        } else if (error instanceof KafkaException ofLog && !(error instanceof StreamsException)) {
            retryByCategory(ofLog, ofLog, nowMs);
        } else {
            cannotApply(error, nowMs);
        }
    }

    private void cannotApply(Throwable error, long nowMs) {
        setStuck(true);
        LogCallFailedException call = LogCallFailedException.in(error);
        if (call != null) {
            retryByCategory(call.failure(), error, nowMs);
        } else if (error instanceof StreamsException own) {
            askHandler(own, nowMs);
        } else if (error instanceof RuntimeException ofStore
                && errors.classifier().ownCategory(error).isPresent()) {
            retryByCategory(ofStore, error, nowMs);
        } else {
            askHandler(new StreamsException("following " + subject.get() + " failed: " + error, error), nowMs);
        }
    }

    private void retryByCategory(RuntimeException cause, Throwable shown, long nowMs) {
        OptionalLong backoffMs = pollRetries.backoffMs(cause, nowMs);
        if (backoffMs.isPresent()) {
            notBeforeMs = nowMs + backoffMs.getAsLong();
            LOG.warn("{} are read again in {} ms: {}", subject.get(), notBeforeMs - nowMs, shown.toString());
            return;
        }
        ErrorCategory category = errors.classifier().classify(cause, TransactionApi.TRANSACTION);
        askHandler(
                new StreamsException(
                        subject.get() + " cannot be read, category=" + category + ": " + Causes.message(shown), cause),
                nowMs);
    }

    private void askHandler(StreamsException failure, long nowMs) {
        setStuck(true);
        notBeforeMs = STOPPED;
        if (supervisor.shouldRetry(failure)) {
            LOG.warn("{} are read again in {} ms", subject.get(), errors.retryBackoffMs(), failure);
            resume(nowMs + errors.retryBackoffMs());
        }
    }

    private void setStuck(boolean isStuck) {
        if (stuck != isStuck) {
            stuck = isStuck;
            onStuck.accept(isStuck);
        }
    }

    /** Reports each change of {@link #isStuck}, before a handler can delay that. */
    public void reportStuckTo(Consumer<Boolean> listener) {
        onStuck = listener;
    }

    /**
     * Returns whether the stores have failed, and have not caught up since. A read that is being retried does not count,
     * because it only adds to their usual lag.
     */
    public boolean isStuck() {
        return stuck;
    }

    /** Returns whether reading has stopped because of a failure that is not retried. */
    public boolean isStopped() {
        return notBeforeMs == STOPPED;
    }

    /** Allows store updates again from the monotonic time {@code atMs}, if a failure has stopped them. */
    public void resume(long atMs) {
        if (isStopped()) {
            notBeforeMs = atMs;
        }
    }

    /** Returns the end of the backoff; a time in the past if there is none. */
    public long waitsUntilMs() {
        return isStopped() ? Long.MIN_VALUE : notBeforeMs;
    }

    /**
     * Wakes the thread that is waiting in {@code attempt} for a backoff to end. If it is not waiting, its next wait
     * returns immediately.
     */
    public void wakeup() {
        wakeups.release();
    }
}
