package io.streamwright.runtime;

import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.PartitionLookups;
import io.streamwright.log.client.SubstituteId;
import io.streamwright.loop.LastSteps;
import io.streamwright.loop.LoopThread;
import io.streamwright.metrics.MetricGroup;
import io.streamwright.runtime.reading.FollowerRetries;
import io.streamwright.runtime.reading.RunLoop;
import io.streamwright.runtime.reading.Supervisor;
import io.streamwright.runtime.status.StatusBoard;
import io.streamwright.settings.Dialect;
import io.streamwright.store.changelog.ChangelogFollower;
import io.streamwright.store.changelog.FollowerRole;
import io.streamwright.store.changelog.RestoreTracker;
import io.streamwright.task.GlobalTask;
import io.streamwright.task.graph.TaskEnvironment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;

/**
 * The loop of the global thread: restores the global stores up to the end offsets that their topics have at startup,
 * and then keeps applying new records.
 *
 * <p>Confined to the global thread, except where noted.
 */
final class GlobalLoop implements AutoCloseable {
    /** The ending of the thread's name. */
    static final String ROLE = "global";

    /**
     * The input partitions of the global stores that the {@link ChangelogFollower} does not consume yet, by store name.
     * They are added on the global thread, because only it may read the stores' offsets.
     */
    private final Map<String, List<TopicPartition>> unopened = new LinkedHashMap<>();

    private final GlobalTask task;
    private final AppServices services;
    private final WorkerSettings settings;
    private final String name;
    private final RunLoop loop;
    private final RestoreTracker tracker;
    private final FollowerRetries retries;
    private final ChangelogFollower follower;
    private final MetricGroup metrics;
    private boolean ready;
    private boolean workersStarted;

    // Volatile: set by the closing thread.
    private volatile boolean closeRequested;

    /**
     * Creates the loop that updates the global stores. It sends no request before {@code step} is first called.
     *
     * @param inputs all partitions of the global topics, each with the name of the store that it updates
     */
    GlobalLoop(Map<TopicPartition, String> inputs, GlobalTask task, EngineLog log, AppServices services) {
        inputs.forEach((partition, store) ->
                unopened.computeIfAbsent(store, _ -> new ArrayList<>()).add(partition));
        List<String> topics = inputs.keySet().stream()
                .map(TopicPartition::topic)
                .distinct()
                .sorted()
                .toList();
        this.task = task;
        this.services = services;
        this.settings = services.settings().workers();
        this.name = settings.namePrefix() + "-" + ROLE;
        this.loop = new RunLoop(name, services.supervisor());
        this.tracker = new RestoreTracker(services.restoreReports(), task.view());
        // Others can recreate a global topic at any time, so no recorded id would hold.
        Uuid substituteId = SubstituteId.TEMPORARY.draw();
        this.follower = new ChangelogFollower(
                log,
                new PartitionLookups(log, _ -> substituteId),
                services.settings().applicationId(),
                FollowerRole.GLOBAL,
                tracker,
                services.clock());
        this.retries = new FollowerRetries(
                () -> "global topics " + topics,
                follower::isPositioned,
                follower::isCaughtUp,
                settings.errors(),
                Dialect.CURRENT.failsWithGlobalStores()
                        ? new WithoutRetries(services.supervisor())
                        : services.supervisor());
        retries.reportStuckTo(services.board().orders()::awaitGlobalStores);
        this.metrics = services.metrics().taskGroup(name, TaskEnvironment.GLOBAL);
        task.publishMetrics(metrics);
        services.localTasks().opened(task);
        services.supervisor().addInitialThread(name);
    }

    GlobalTask task() {
        return task;
    }

    /**
     * Starts the thread, which runs until a close is requested.
     *
     * @param startWorkers called once, when all global stores are restored
     * @param abandonWorkers called instead if the loop ends before that
     */
    void start(Runnable startWorkers, Runnable abandonWorkers) {
        Runnable step = () -> {
            step(services.clock().monotonicMs());
            if (ready && !workersStarted) {
                services.supervisor().ready(name);
                startWorkers.run();
                workersStarted = true;
            }
        };
        Runnable end = () -> {
            try (this) {
                if (!workersStarted) {
                    abandonWorkers.run();
                }
            }
        };
        LoopThread.startLasting(
                name,
                () -> loop.runWatched(
                        services.watchFollower(name), settings.pollMs(), () -> closeRequested, step, end));
    }

    /**
     * Polls the global topics once and applies a bounded number of records to the global stores. Returns whether there
     * was any work.
     */
    boolean step(long nowMs) {
        boolean worked = retries.attempt(this::follow, nowMs, settings.pollMs());
        metrics.tick();
        String phase = ready && !retries.isStuck() ? StatusBoard.FOLLOWING : "RESTORING";
        services.board().publish(TaskEnvironment.GLOBAL, task.status(retries.isStopped() ? "FAILED" : phase));
        return worked;
    }

    private boolean follow() {
        unopened.entrySet().removeIf(store -> {
            follower.add(task.replica(store.getKey(), store.getValue()));
            return true;
        });
        boolean worked = follower.step(Duration.ofMillis(settings.pollMs()));
        worked |= task.step();
        if (!ready && follower.isCaughtUp()) {
            tracker.end();
            task.caughtUp();
            ready = true;
        }
        return worked;
    }

    /** Returns whether the stores are restored, so that tasks may start. */
    boolean isReady() {
        return ready;
    }

    /** Returns whether restoring waits for an open transaction. */
    boolean isBlocked() {
        return follower.waitingFor().isPresent();
    }

    /**
     * Resumes updating the global stores after a failure has stopped it, no earlier than the monotonic time {@code
     * notBeforeMs}.
     */
    void resume(long notBeforeMs) {
        retries.resume(notBeforeMs);
    }

    /**
     * Discards the uncommitted writes that a test made directly to the global stores since the last call of {@code
     * step}.
     */
    void rollBack() {
        task.rewind();
    }

    /** Returns the end of the backoff after a failure; a time in the past if there is none. */
    long waitsUntilMs() {
        return retries.waitsUntilMs();
    }

    /** Returns whether the calling thread is the loop's. Thread-safe. */
    boolean isCurrent() {
        return loop.isCurrent();
    }

    /** Asks the loop to end. Thread-safe. */
    void requestClose() {
        closeRequested = true;
        retries.wakeup();
        follower.wakeup();
    }

    /** Closes the processors and the reader. The stores can still be read. */
    @Override
    public void close() {
        LastSteps.take(List.of(tracker::end, task::closeProcessors, follower::close));
    }

    /** Shuts the application down whatever the uncaught exception handler responds. */
    private record WithoutRetries(Supervisor supervisor) implements Supervisor {
        @Override
        public boolean shouldRetry(RuntimeException failure) {
            supervisor.fatal(failure);
            return false;
        }

        @Override
        public void shutDown(RuntimeException failure) {
            supervisor.shutDown(failure);
        }
    }
}
