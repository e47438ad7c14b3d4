package io.streamwright.runtime;

import com.google.common.base.Throwables;
import com.google.common.collect.Maps;
import io.streamwright.log.LogTopics;
import io.streamwright.log.simulated.Proxies;
import io.streamwright.log.simulated.Timeline;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;
import org.apache.kafka.common.errors.TimeoutException;

/**
 * Stands for the thread on which an instance reads the progress of upstream tasks. While one of its requests is slow, the
 * rest of the simulation runs inside that call.
 */
public final class BackgroundRequests implements Executor {
    private final Timeline timeline;
    private final LongConsumer runOthers;
    private final Deque<Runnable> jobs = new ArrayDeque<>();
    private final Deque<Delay> delays = new ArrayDeque<>();

    private long failUntilMs;
    private boolean hasJob;
    private boolean isWaiting;

    /** Thrown after the job, which would take it for a failure of its request. */
    private Throwable failureOfOthers;

    /** Creates an idle thread. {@code runOthers} runs the simulation for some milliseconds, and until no pause is left. */
    BackgroundRequests(Timeline timeline, LongConsumer runOthers) {
        this.timeline = timeline;
        this.runOthers = runOthers;
    }

    /** Delays the next request on its way to the log, and the response on its way back. */
    public void delayNext(long requestMs, long responseMs) {
        delays.add(new Delay(requestMs, responseMs));
    }

    /** Lets all requests time out for a while. */
    public void fail(long durationMs) {
        failUntilMs = timeline.elapsedMs() + durationMs;
    }

    @Override
    public void execute(Runnable job) {
        jobs.add(job);
    }

    void step() {
        if (!hasJob && !jobs.isEmpty()) {
            hasJob = true;
            jobs.remove().run();
            hasJob = false;
            if (failureOfOthers != null) {
                Throwables.throwIfUnchecked(failureOfOthers);
            }
        }
    }

    boolean isIdle() {
        return !hasJob && timeline.elapsedMs() >= failUntilMs;
    }

    void dropJobs() {
        jobs.clear();
    }

    void dropDelays() {
        delays.clear();
    }

    /** Returns topics whose requests are disturbed if this thread makes them. */
    LogTopics disturb(LogTopics plain) {
        return Proxies.around(LogTopics.class, plain, (method, arguments, call) -> {
            if (!hasJob || isWaiting) {
                return call.get();
            }
            if (timeline.elapsedMs() < failUntilMs) {
                throw new TimeoutException("injected");
            }
            Delay delay = delays.isEmpty() ? new Delay(0, 0) : delays.remove();
            await(delay.requestMs);
            Object response = method.equals("requestOffsets") ? withoutWaiting((Map<?, ?>) call.get()) : call.get();
            await(delay.responseMs);
            return response;
        });
    }

    /** The caller would wait in real time for a partition that has no leader. */
    private static Map<?, ?> withoutWaiting(Map<?, ?> results) {
        return Maps.transformValues(
                results,
                result -> ((CompletableFuture<?>) result).isDone()
                        ? result
                        : CompletableFuture.failedFuture(new TimeoutException("no leader")));
    }

    private void await(long durationMs) {
        isWaiting = true;
        try {
            if (failureOfOthers == null) {
                runOthers.accept(durationMs);
            }
        } catch (AssertionError | RuntimeException e) {
            failureOfOthers = e;
        }
        isWaiting = false;
    }

    private record Delay(long requestMs, long responseMs) {}
}
