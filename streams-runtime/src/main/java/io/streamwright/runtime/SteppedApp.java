package io.streamwright.runtime;

import io.streamwright.StreamsConfig;
import io.streamwright.StreamsMetrics;
import io.streamwright.Topology;
import io.streamwright.assign.InternalTopicSettings;
import io.streamwright.assign.LayoutResolver;
import io.streamwright.assign.TaskLayout;
import io.streamwright.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import io.streamwright.log.GroupMembership;
import io.streamwright.log.LogClient;
import io.streamwright.log.LogReader;
import io.streamwright.log.ReaderOptions;
import io.streamwright.loop.Clock;
import io.streamwright.loop.Jitter;
import io.streamwright.loop.LastSteps;
import io.streamwright.metrics.AppMetrics;
import io.streamwright.processor.StateStore;
import io.streamwright.runtime.disk.StateDirectory;
import io.streamwright.runtime.global.GlobalReader;
import io.streamwright.runtime.query.LocalTasks;
import io.streamwright.runtime.reading.RunLoop;
import io.streamwright.runtime.topics.TopicSetup;
import io.streamwright.task.Task;
import io.streamwright.task.time.UpstreamMonitor;
import io.streamwright.topology.Blueprint;
import io.streamwright.transaction.ErrorRules;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs the worker, tasks and transactions of a {@link StreamsApp} step by step on the calling thread.
 *
 * <p>It never blocks; the caller advances the clock. A failed task stays failed until {@link #resume}. Confined to the
 * thread that starts it.
 */
public final class SteppedApp {
    private final Blueprint program;
    private final StreamsConfig config;
    private final RuntimeSettings settings;
    private final LogClient log;
    private final Clock clock;
    private final AppMetrics metrics;
    private @Nullable Running running;
    private @Nullable RuntimeException failure;

    /**
     * Creates an application without starting it.
     *
     * @param config the configuration; thread count and poll timeout are ignored
     * @param log the log client, which the caller must close
     * @throws io.streamwright.errors.TopologyException if the topology has no source, or a serde is missing
     */
    public SteppedApp(Topology topology, StreamsConfig config, LogClient log, Path stateDirectory, Clock clock) {
        this.program = topology.blueprint(config);
        this.config = topology.settings(config);
        this.settings = byHand(RuntimeSettings.of(this.config), stateDirectory);
        this.log = log;
        this.clock = clock;
        TopologyCheck.check(program, settings);
        TopologyCheck.checkNames(topology, this.config);
        this.metrics = new AppMetrics(settings.applicationId(), config.metricConfig(), List.of());
    }

    /** Returns deterministic settings: one worker, no poll timeout and no jitter. */
    private static RuntimeSettings byHand(RuntimeSettings given, Path stateDirectory) {
        ErrorRules errors = given.workers().errors();
        return new RuntimeSettings(
                given.applicationId(),
                given.configs(),
                stateDirectory,
                new WorkerSettings(
                        given.workers().namePrefix(),
                        1,
                        0,
                        given.workers().purgeIntervalMs(),
                        new ErrorRules(
                                errors.classifier(),
                                errors.handler(),
                                errors.taskTimeoutMs(),
                                errors.answerTimeoutMs(),
                                errors.retryBackoffMs(),
                                Jitter.NONE)),
                given.offsetReset(),
                given.keySerde(),
                given.valueSerde(),
                given.task());
    }

    /**
     * Joins the group and creates missing internal topics and the tasks, which initialize during the first steps. A
     * failed log call is not retried and leaves the application stopped.
     *
     * @throws IllegalStateException if the application is already running
     * @throws io.streamwright.errors.MissingSourceTopicException if source topics do not exist
     */
    public void start() {
        if (running != null) {
            throw new IllegalStateException("application " + settings.applicationId() + " runs already");
        }
        TopicSetup topics = new TopicSetup(log.topics(), true, 1);
        TaskLayout plan =
                LayoutResolver.plan(program, settings.applicationId(), topics, InternalTopicSettings.of(config));
        GroupMembership membership = log.join(settings.applicationId());
        try {
            topics.createMissing(plan.internalTopics());
            RestoreReports reports = new RestoreReports();
            Lifecycle lifecycle = new Lifecycle(settings.applicationId(), () -> {}, () -> {});
            WorkerSupport support = new WorkerSupport(
                    lifecycle,
                    new StatusBoard(),
                    new LocalTasks(),
                    new Keeper(),
                    clock,
                    settings.workers(),
                    metrics,
                    () -> false);
            LogReader reader = log.openReader(ReaderOptions.DEFAULT);
            Optional<GlobalFactory.Opened> globals =
                    new GlobalFactory(program, settings).open(plan.globalInputs(), log, support, reports);
            boolean partitioned =
                    plan.tasks().stream().anyMatch(task -> task.id().partition() > 0);
            var upstream = new UpstreamMonitor(
                    program,
                    plan::tasks,
                    settings.applicationId(),
                    settings.task().time().forDriver(partitioned),
                    log.topics(),
                    clock,
                    null);
            TaskFactory factory = new TaskFactory(
                    program,
                    settings,
                    plan.tasks().size(),
                    log,
                    () -> membership,
                    topics,
                    upstream,
                    reports,
                    GlobalFactory.Opened.stores(globals));
            Worker worker = new Worker(settings.applicationId(), plan.tasks(), factory, reader, support);
            running = new Running(worker, upstream, membership, globals.orElse(null));
            worker.start();
        } catch (Throwable e) {
            stopAfter(e, membership);
            throw e;
        }
    }

    private void stopAfter(Throwable cause, GroupMembership membership) {
        try {
            if (running == null) {
                membership.close();
            } else {
                stop();
            }
        } catch (RuntimeException e) {
            cause.addSuppressed(e);
        }
    }

    /** Returns the application's metrics, which are not reset by a restart. */
    public StreamsMetrics metrics() {
        return metrics;
    }

    /** Returns whether it was started and not stopped. */
    public boolean isRunning() {
        return running != null;
    }

    /** Steps the global reader and, once global stores are restored, the worker. Returns whether work was done. */
    public boolean step() {
        Running current = required();
        GlobalReader global = current.globalReader();
        RunLoop.clearInterrupt(settings.applicationId());
        boolean fed = global != null && global.step(nowMs());
        // No time passes here, so a crashed task's transaction on a global topic ends only when the task reopens.
        boolean worked = (global == null || global.isReady() || global.isBlocked()) && current.stepWorker();
        return fed || worked;
    }

    /** Handles pending log responses without processing input. */
    public void takeAnswers() {
        required().worker.takeAnswers();
    }

    /** Returns the milliseconds of monotonic time until the next retry backoff ends, or 0 if there is none. */
    public long waitsMs() {
        long nowMs = nowMs();
        Running current = required();
        long workerMs = current.worker.waitsUntilMs(nowMs) - nowMs;
        GlobalReader global = current.globalReader();
        long globalMs = global == null ? 0 : Math.max(nowMs, global.waitsUntilMs()) - nowMs;
        return workerMs == 0 || globalMs == 0 ? Math.max(workerMs, globalMs) : Math.min(workerMs, globalMs);
    }

    /** Returns the tasks; empty if it does not run. */
    public Collection<Task> tasks() {
        Running current = running;
        return current == null ? List.of() : current.worker.tasks();
    }

    /** Returns the writable global stores by name; empty if the application is stopped. */
    public Map<String, StateStore> globalStores() {
        Running current = running;
        return current == null || current.globals == null
                ? Map.of()
                : current.globals.task().stores();
    }

    /** Returns and clears the first task or read failure. Later ones are attached as suppressed exceptions. */
    public Optional<RuntimeException> takeFailure() {
        Optional<RuntimeException> taken = Optional.ofNullable(failure);
        failure = null;
        return taken;
    }

    /** Lets tasks that have failed try again. */
    public void resume() {
        GlobalReader global = required().globalReader();
        if (global != null) {
            global.resume(nowMs());
        }
        tasks().forEach(task -> task.resume(nowMs()));
    }

    /** Asks all tasks to commit during the next steps. */
    public void requestCommit() {
        tasks().forEach(task -> task.requestCommit(nowMs()));
    }

    /** Starts aborting all open transactions. The aborts complete when the log's responses are handled. */
    public void abort(Throwable cause) {
        tasks().forEach(task -> task.abort(cause, nowMs()));
        GlobalReader global = required().globalReader();
        if (global != null) {
            global.rollBack();
        }
    }

    /**
     * Stops immediately, discarding uncommitted work. The application can be restarted.
     *
     * @throws RuntimeException the first failure, thrown after everything has been closed
     */
    public void stop() {
        Running stopped = required();
        running = null;
        RuntimeException first = LastSteps.take(stopped.closings(), stopped.worker.closeAll(null));
        if (first != null) {
            throw first;
        }
    }

    /** Deletes the local state. The application must be stopped. */
    public void cleanUp() {
        new StateDirectory(settings.stateDirectory()).delete();
    }

    private Running required() {
        Running current = running;
        if (current == null) {
            throw new IllegalStateException("application " + settings.applicationId() + " does not run");
        }
        return current;
    }

    private long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime());
    }

    /** The components that exist between start and stop. */
    private record Running(
            Worker worker,
            UpstreamMonitor upstream,
            GroupMembership membership,
            GlobalFactory.@Nullable Opened globals) {

        /** Watermarks are sampled whenever the worker has run out of work. */
        boolean stepWorker() {
            return worker.step() || (upstream.refresh() > 0 && worker.step());
        }

        @Nullable
        GlobalReader globalReader() {
            return globals == null ? null : globals.reader();
        }

        /** Returns the close actions to run after closing the worker, in order. */
        List<Runnable> closings() {
            return globals == null
                    ? List.of(membership::close)
                    : List.of(globals.reader()::close, globals.task()::close, membership::close);
        }
    }

    /** Collects failures for {@link SteppedApp#takeFailure}. */
    private final class Keeper implements FailurePolicy {
        @Override
        public StreamThreadExceptionResponse judge(RuntimeException newFailure) {
            shutDown(newFailure);
            return StreamThreadExceptionResponse.SHUTDOWN_CLIENT;
        }

        @Override
        public void shutDown(RuntimeException cause) {
            RuntimeException first = failure;
            if (first == null) {
                failure = cause;
            } else if (first != cause) {
                first.addSuppressed(cause);
            }
        }
    }
}
