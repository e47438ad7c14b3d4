package io.streamwright.runtime;

import io.streamwright.change.replay.ReplayFeed;
import io.streamwright.log.client.LogAdmin;
import io.streamwright.log.simulated.Proxies;
import io.streamwright.log.simulated.SimulatedThread;
import io.streamwright.log.simulated.Timeline;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.Executor;
import org.apache.kafka.common.errors.TimeoutException;

/** Stands for the threads on which an instance makes requests that may block, such as those for the progress of upstream tasks. */
public final class BackgroundRequests implements Executor {
    private final Timeline timeline;
    private final List<SimulatedThread> jobs = new ArrayList<>();
    private final Deque<Delay> delays = new ArrayDeque<>();
    private long failUntilMs;
    private long delayedUntilMs;
    private boolean isInJob;
    private boolean isEnding;
    /** The job that waits with the lock of the replays, or null. It runs alone, since one that needed the lock would never end its turn. */
    private SimulatedThread lockHolder;

    BackgroundRequests(Timeline timeline) {
        this.timeline = timeline;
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
        var thread = new SimulatedThread(job);
        if (isEnding) {
            thread.kill();
        } else {
            jobs.add(thread);
        }
    }

    void step() {
        isInJob = true;
        for (SimulatedThread job : List.copyOf(jobs)) {
            if ((lockHolder == null || lockHolder.hasEnded() || lockHolder == job) && job.step()) {
                lockHolder = job.holdsLockOf(ReplayFeed.class) ? job : null;
            }
        }
        isInJob = false;
        jobs.removeIf(SimulatedThread::hasEnded);
    }

    boolean isIdle() {
        return timeline.elapsedMs() >= Math.max(failUntilMs, delayedUntilMs);
    }

    /** Kills all jobs, also those that the end of the process adds and waits for. */
    void killDuring(Runnable end) {
        isEnding = true;
        jobs.forEach(SimulatedThread::kill);
        jobs.clear();
        end.run();
        isEnding = false;
    }

    void dropDelays() {
        delays.clear();
    }

    /** Returns topics whose requests are disturbed if these threads make them. */
    LogAdmin disturb(LogAdmin plain) {
        return Proxies.around(LogAdmin.class, plain, (method, arguments, call) -> {
            if (!isInJob) {
                return call.get();
            }
            if (timeline.elapsedMs() < failUntilMs) {
                throw new TimeoutException("injected");
            }
            Delay delay = delays.isEmpty() ? new Delay(0, 0) : delays.remove();
            await(delay.requestMs);
            Object response = call.get();
            await(delay.responseMs);
            return response;
        });
    }

    private void await(long durationMs) {
        if (durationMs > 0) {
            delayedUntilMs = Math.max(delayedUntilMs, timeline.elapsedMs() + durationMs);
            timeline.sleep(durationMs);
        }
    }

    private record Delay(long requestMs, long responseMs) {}
}
