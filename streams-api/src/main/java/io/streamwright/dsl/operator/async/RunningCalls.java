package io.streamwright.dsl.operator.async;

import io.streamwright.dsl.operator.async.PendingRecords.Entry;
import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The calls that one task has in flight. Each ends exactly once: by its completion, its timeout or the closing of the
 * processor. Whatever comes later is ignored.
 *
 * <p>Confined to the task's thread, except for {@link Call#ended}.
 */
final class RunningCalls {
    private final CallLimits limits;
    private final Runnable wake;
    private final Duration timeout;

    /** In the order of their deadlines. */
    private final Set<Call> running = new LinkedHashSet<>();

    private final Queue<Ended> ended = new ConcurrentLinkedQueue<>();

    RunningCalls(CallLimits limits, Runnable wake, Duration timeout) {
        this.limits = limits;
        this.wake = wake;
        this.timeout = timeout;
    }

    /** Starts a call, for which the task has taken a permit. */
    void start(List<Entry> records, long nowNanos, Starter starter) {
        var call = new Call(records, nowNanos + timeout.toNanos());
        running.add(call);
        try {
            call.future = starter.start(call);
        } catch (Exception e) {
            call.ended(null, e);
        }
    }

    /** Returns in how many nanoseconds {@link #poll} has something to return. */
    long untilEndNanos(long nowNanos) {
        return !ended.isEmpty()
                ? 0
                : running.isEmpty() ? Long.MAX_VALUE : running.iterator().next().deadlineNanos - nowNanos;
    }

    /** Returns the next call that has completed or timed out; null if there is none. */
    @Nullable
    Ended poll(long nowNanos) {
        if (ended.isEmpty() && untilEndNanos(nowNanos) <= 0) {
            running.iterator().next().cancel(new TimeoutException("the call has not completed within " + timeout));
        }
        Ended next = ended.poll();
        if (next != null) {
            running.remove(next.call);
        }
        return next;
    }

    void close() {
        running.forEach(call -> call.cancel(new TimeoutException("the task no longer waits for the call")));
    }

    interface Starter {
        @Nullable
        Future<?> start(Caller.Outcome outcome) throws Exception;
    }

    /** The end of a call, which has either one result for each record or a failure. */
    record Ended(Call call, List<?> results, @Nullable Throwable failure) {}

    final class Call implements Caller.Outcome {
        final List<Entry> records;

        private final long deadlineNanos;
        private final AtomicBoolean hasEnded = new AtomicBoolean();
        private @Nullable Future<?> future;

        private Call(List<Entry> records, long deadlineNanos) {
            this.records = records;
            this.deadlineNanos = deadlineNanos;
        }

        @Override
        public void ended(@Nullable List<?> results, @Nullable Throwable failure) {
            if (!hasEnded.compareAndSet(false, true)) {
                return;
            }
            Throwable cause = failure;
            while ((cause instanceof CompletionException || cause instanceof ExecutionException)
                    && cause.getCause() != null) {
                cause = cause.getCause();
            }
            if (cause == null && (results == null || results.size() != records.size())) {
                cause = new IllegalStateException(
                        "the call for " + records.size() + " records has " + (results == null ? "null" : results.size())
                                + " results; return one for each, in the same order");
            }
            limits.release();
            ended.add(new Ended(this, results == null ? List.of() : results, cause));
            wake.run();
        }

        private void cancel(Exception reason) {
            ended(null, reason);
            if (future != null) {
                future.cancel(true);
            }
        }
    }
}
