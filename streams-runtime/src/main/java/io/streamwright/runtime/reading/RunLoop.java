package io.streamwright.runtime.reading;

import io.streamwright.errors.StreamsException;
import io.streamwright.loop.LastSteps;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The main loop of a worker, standby or global thread. It reports every {@code Throwable} to the {@code Supervisor},
 * and always reports the end of the loop, so the application never waits for a dead thread.
 *
 * <p>Confined to the thread that runs it, but any thread may call {@link #isCurrent}.
 */
public final class RunLoop {
    private static final Logger LOG = LoggerFactory.getLogger(RunLoop.class);

    private final String name;
    private final Supervisor supervisor;
    // Volatile: set once by the loop's thread, compared by others.
    private volatile @Nullable Thread thread;

    public RunLoop(String name, Supervisor supervisor) {
        this.name = name;
        this.supervisor = supervisor;
    }

    /**
     * Runs {@code start}, then repeats {@code step} until {@code isDone} is true or an exception is thrown, and finally
     * runs {@code close}. Failures are reported to the application rather than thrown.
     */
    public void run(Runnable start, BooleanSupplier isDone, Runnable step, Runnable close) {
        thread = Thread.currentThread();
        RuntimeException failure = null;
        try {
            start.run();
            while (!isDone.getAsBoolean()) {
                clearInterrupt(name);
                step.run();
            }
        } catch (Throwable e) {
            RuntimeException fatal = e instanceof RuntimeException unchecked
                    ? unchecked
                    : new StreamsException("thread " + name + " failed: " + e, e);
            failure = LastSteps.take(List.of(() -> supervisor.fatal(fatal)), fatal);
        } finally {
            supervisor.threadEnded(name, LastSteps.take(List.of(close), failure));
        }
    }

    /**
     * Like {@link #run}, for a loop whose every step polls once.
     *
     * @param watch closed when the steps have ended
     * @param pollMs the longest wait of a poll
     */
    public void runWatched(PollWatch watch, long pollMs, BooleanSupplier isDone, Runnable step, Runnable close) {
        Runnable watchedStep = () -> {
            watch.pollsFor(pollMs);
            step.run();
        };
        run(() -> {}, isDone, watchedStep, () -> LastSteps.take(List.of(watch::close, close)));
    }

    /**
     * Clears the calling thread's interrupt flag, which would make every later call to Kafka or the embedded log fail.
     *
     * @param loop the name to use in the warning that is logged if the flag was set
     */
    public static void clearInterrupt(String loop) {
        if (Thread.interrupted()) {
            LOG.warn("{} was interrupted, which is ignored; close the application to stop it", loop);
        }
    }

    /** Returns whether the calling thread is the loop's. */
    public boolean isCurrent() {
        return Thread.currentThread() == thread;
    }
}
