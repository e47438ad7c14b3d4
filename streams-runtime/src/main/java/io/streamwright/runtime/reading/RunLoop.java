package io.streamwright.runtime.reading;

import io.streamwright.errors.StreamsException;
import io.streamwright.loop.LastSteps;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a worker, the standby loop or the global loop on the calling thread. Whatever the work throws is reported, and the
 * end of the loop always is, so the application never waits for a dead thread.
 *
 * <p>Owner: the loop's thread. Any thread may call {@link #isCurrent}.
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

    /** Starts, repeats a step until the work is done or the step throws, and then closes. */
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

    /** Clears the calling thread's interrupt, which would fail every later call of the log. */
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
