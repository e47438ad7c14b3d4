package io.streamwright.dsl.operator.async;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The calls for which one task waits. Each is reported once, when it completes or times out.
 *
 * <p>Confined to the task's thread, except for the queue of ended calls.
 */
final class RunningCalls {
    private final CallLimits limits;
    private final Runnable wake;
    private final Duration timeout;

    /** In the order of their deadlines. */
    private final Map<Call, List<Attempts>> running = new LinkedHashMap<>();

    private final Queue<Ended> ended = new ConcurrentLinkedQueue<>();

    RunningCalls(CallLimits limits, Runnable wake, Duration timeout) {
        this.limits = limits;
        this.wake = wake;
        this.timeout = timeout;
    }

    /** Starts a call, for which the task has taken a permit. */
    void start(List<Attempts> records, long nowNanos, Call.Starter starter) {
        var call = new Call(limits, nowNanos + timeout.toNanos());
        running.put(call, records);
        call.start(starter, (results, failure) -> {
            ended.add(new Ended(
                    call, records, results == null ? List.of() : results, failureOf(records, results, failure)));
            wake.run();
        });
    }

    private static @Nullable Throwable failureOf(
            List<Attempts> records, @Nullable List<?> results, @Nullable Throwable failure) {
        Throwable cause = failure;
        while ((cause instanceof CompletionException || cause instanceof ExecutionException)
                && cause.getCause() != null) {
            cause = cause.getCause();
        }
        if (cause == null && (results == null || results.size() != records.size())) {
            return new IllegalStateException("the call for " + records.size() + " records has "
                    + (results == null ? "null" : results.size()) + " results; return one for each, in the same order");
        }
        return cause;
    }

    /** Returns in how many nanoseconds {@link #poll} has something to return. */
    long untilEndNanos(long nowNanos) {
        return ended.isEmpty() ? untilDeadlineNanos(nowNanos) : 0;
    }

    private long untilDeadlineNanos(long nowNanos) {
        return running.isEmpty() ? Long.MAX_VALUE : oldest().deadlineNanos - nowNanos;
    }

    private Call oldest() {
        return running.keySet().iterator().next();
    }

    /** Returns the next call that has completed or timed out; null if there is none. */
    @Nullable
    Ended poll(long nowNanos) {
        Ended next = ended.poll();
        if (next != null) {
            running.remove(next.call);
            return next;
        }
        if (untilDeadlineNanos(nowNanos) > 0 || !oldest().abandon()) {
            return null;
        }
        limits.expireAbandoned(nowNanos);
        Call call = oldest();
        var failure = new TimeoutException("the call has not completed within " + timeout);
        return new Ended(call, requireNonNull(running.remove(call)), List.of(), failure);
    }

    boolean isEmpty() {
        return running.isEmpty();
    }

    /** Stops waiting for some calls. One that is just ending is still reported. */
    void abandonIf(Predicate<List<Attempts>> isNeedless) {
        running.entrySet()
                .removeIf(call ->
                        isNeedless.test(call.getValue()) && call.getKey().abandon());
    }

    /** The end of a call, which has either one result for each record or a failure. */
    record Ended(
            Call call,
            List<Attempts> records,
            List<?> results,
            @Nullable Throwable failure) {}
}
