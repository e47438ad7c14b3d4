package io.streamwright.runtime.driven;

import com.google.common.base.Throwables;
import io.streamwright.StreamsConfig;
import io.streamwright.StreamsMetrics;
import io.streamwright.Topology;
import io.streamwright.log.client.EngineLog;
import io.streamwright.loop.Clock;
import io.streamwright.processor.StateStore;
import io.streamwright.task.Task;
import io.streamwright.topology.Blueprint;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * An application that the test driver runs step by step on the calling thread.
 *
 * <p>It never blocks; the caller advances the clock. A failed task stays failed until {@link #resume}. Confined to the
 * thread that starts it.
 */
public interface DrivenApp {

    /**
     * Creates an application without starting it. Its class is found by name, because a public one would be part of the API.
     *
     * @param config the configuration; thread count and poll timeout are ignored
     * @param log the log client, which the caller must close
     * @param adapt takes the validated topology and returns the one to run
     * @throws io.streamwright.errors.TopologyException if the topology has no source, or a serde is missing
     */
    static DrivenApp of(
            Topology topology,
            StreamsConfig config,
            EngineLog log,
            Path stateDirectory,
            Clock clock,
            UnaryOperator<Blueprint> adapt) {
        try {
            Constructor<?> constructor = Class.forName("io.streamwright.runtime.SteppedApp")
                    .getDeclaredConstructor(
                            Topology.class,
                            StreamsConfig.class,
                            EngineLog.class,
                            Path.class,
                            Clock.class,
                            UnaryOperator.class);
            constructor.setAccessible(true);
            return (DrivenApp) constructor.newInstance(topology, config, log, stateDirectory, clock, adapt);
        } catch (ReflectiveOperationException e) {
            if (e instanceof InvocationTargetException thrown) {
                Throwables.throwIfUnchecked(thrown.getTargetException());
            }
            throw new IllegalStateException("cannot create the engine of the test driver", e);
        }
    }

    /**
     * Joins the group and creates missing internal topics and the tasks, which initialize during the first calls of
     * {@code step}. A failed call to the log is not retried and leaves the application stopped.
     *
     * @throws IllegalStateException if the application is already running
     * @throws io.streamwright.errors.MissingSourceTopicException if source topics do not exist
     */
    void start();

    /** Like {@link #start()}, with the configured watermarks and idle time. Time advances as soon as they allow it. */
    void startAsInProduction();

    /** Returns the application's metrics, which are not reset by a restart. */
    StreamsMetrics metrics();

    /** Returns whether the application was started and has not been stopped since. */
    boolean isRunning();

    /**
     * Does a bounded amount of processing: updates the global stores and, once they are restored, polls for input and
     * runs the tasks. Then each committer takes a step. Returns whether work was done.
     */
    boolean step();

    /**
     * Delivers the results of completed asynchronous calls, such as commits and aborts, to the tasks, without
     * processing input.
     */
    void takeResponses();

    /** Returns the milliseconds of monotonic time until the next retry backoff ends, or 0 if there is none. */
    long waitsMs();

    /** Returns the tasks; empty if the application is stopped. */
    Collection<Task> tasks();

    /** Returns the writable global stores by name; empty if the application is stopped. */
    Map<String, StateStore> globalStores();

    /** Returns and clears the first task or read failure. Later ones are attached as suppressed exceptions. */
    Optional<RuntimeException> takeFailure();

    /** Lets tasks that have failed try again. */
    void resume();

    /** Asks all tasks to commit during the next calls of {@code step}. */
    void requestCommit();

    /**
     * Starts aborting all open transactions. The aborts complete in a later call of {@code step} or {@code
     * takeResponses}.
     */
    void abort(Throwable cause);

    /**
     * Stops immediately, discarding uncommitted work. The application can be restarted.
     *
     * @throws RuntimeException the first failure, thrown after everything has been closed
     */
    void stop();

    /** Deletes the local state. The application must be stopped. */
    void cleanUp();
}
