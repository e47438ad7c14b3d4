package io.streamwright.runtime;

import com.google.common.collect.Iterables;
import io.streamwright.StreamsConfig;
import io.streamwright.Strictness;
import io.streamwright.Topology;
import io.streamwright.assign.InternalTopicSettings;
import io.streamwright.assign.LayoutResolver;
import io.streamwright.assign.Subscription;
import io.streamwright.assign.TaskSpec;
import io.streamwright.log.GroupMembership;
import io.streamwright.log.LogClient;
import io.streamwright.loop.Clock;
import io.streamwright.loop.Jitter;
import io.streamwright.metrics.AppMetrics;
import io.streamwright.runtime.deployment.DeploymentTopic;
import io.streamwright.runtime.deployment.LedgerTopic;
import io.streamwright.runtime.deployment.Standing;
import io.streamwright.runtime.group.LayoutTracker;
import io.streamwright.runtime.group.RebalanceParticipant;
import io.streamwright.runtime.query.LocalTasks;
import io.streamwright.runtime.reading.Supervisor;
import io.streamwright.runtime.request.RequestFeed;
import io.streamwright.runtime.shadow.ShadowStart;
import io.streamwright.runtime.shadow.ShadowTopology;
import io.streamwright.runtime.standby.StandbySupport;
import io.streamwright.runtime.standby.Standbys;
import io.streamwright.runtime.status.ErrorTimeline;
import io.streamwright.runtime.status.RestoreReports;
import io.streamwright.runtime.status.StatusBoard;
import io.streamwright.runtime.topics.TopicSetup;
import io.streamwright.store.KeyWatch;
import io.streamwright.task.StandbyTask;
import io.streamwright.task.TaskDefinition;
import io.streamwright.task.fault.RunHistory;
import io.streamwright.task.fill.Fills;
import io.streamwright.task.graph.SharedWork;
import io.streamwright.task.replay.ReplayFeed;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.ShadowTopics;
import io.streamwright.transaction.ErrorListener;
import io.streamwright.transaction.ErrorRules;
import io.streamwright.transaction.committer.SteppedLoops;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * The parts of a {@link RunningApp} that process records and take part in rebalances, without threads: one worker, the
 * committers, the global stores and the group member. It runs no standby tasks.
 */
final class SteppedMember implements AutoCloseable {
    private final AppServices services;
    private final LayoutTracker layout;
    private final TaskDefinitions definitions;
    private final GroupMembership membership;
    private final SteppedLoops committers = new SteppedLoops();
    private final SteppedLoops failover = new SteppedLoops();
    private final SteppedLoops requestLoop = new SteppedLoops();
    private final RequestFeed requests;
    private final Worker worker;
    private final ReplayFeed replays;
    private final Optional<GlobalLoop> globals;

    private boolean hasStartedWorker;

    /**
     * Creates the internal topics and begins to join the group.
     *
     * @param background runs the requests for the progress of upstream tasks
     * @param blockingCalls runs blocking functions and sinks
     */
    SteppedMember(
            Application app,
            Run run,
            LogClient log,
            RequestSource commands,
            Executor background,
            Executor blockingCalls) {
        StreamsConfig config = app.config();
        services = app.services(run);
        String id = services.settings().applicationId();
        layout = new LayoutTracker(
                new Subscription(app.blueprint(), id),
                log.topics(),
                topics -> LayoutResolver.resolve(app.blueprint(), id, topics, InternalTopicSettings.of(config)),
                services.localTasks()::allTasks,
                Strictness.of(config.originals()));
        var topics = new TopicSetup(log, false, 1);
        topics.createMissing(layout.current().internalTopics());
        definitions = new TaskDefinitions(services, log, app.keyWatches(), app.fills(), app.editedStores());
        var member = new LocalMember(services, config, log, layout, definitions, () -> {});
        RebalanceParticipant participant = member.createParticipant();
        membership = log.join(member.options(), participant);
        var engine = new Engine(
                services,
                config,
                definitions,
                log,
                topics,
                layout::current,
                membership,
                services.settings().task().time(),
                new Engine.Threads(committers, background, new SharedWork(blockingCalls)),
                new RunHistory(
                        LedgerTopic.highWatermark(log.topics(), id),
                        DeploymentTopic.highWatermark(log.topics(), id),
                        app::deploymentId),
                new Cleanup());
        var noStandbys = new Standbys(
                "standby",
                log,
                new StandbySupport(null, null, null, null, null, null, null, services.supervisor(), null, null));
        var workers = new WorkerPool(engine, layout, noStandbys, member.directories(), membership);
        worker = Iterables.getOnlyElement(workers.takeWaiting());
        globals = engine.globalLoop();
        replays = engine.replays();
        if (ShadowTopics.of(config).isPresent()
                && !Standing.in(commands.readAtStart().records()).isLive()) {
            new ShadowStart(app.blueprint(), config, log)
                    .limits(layout::current, limits -> {
                        services.board().control().limitShadow(limits);
                        workers.wakeup();
                    })
                    .start(requestLoop, services.board().control()::isLive);
        }
        requests = new RequestFeed(
                commands.log(), id, engine.repartitionTopics(), services.board(), services.clock(), workers::wakeup);
        requests.start(commands.readAtStart(), requestLoop);
        startWorkerIfReady();
        participant.begin(workers);
        member.startFailover(membership, engine.writers().committers(), failover);
    }

    private void startWorkerIfReady() {
        if (!hasStartedWorker && globals.map(GlobalLoop::isReady).orElse(true)) {
            hasStartedWorker = true;
            worker.start();
        }
    }

    /** Returns whether the worker may take steps, which it may once the global stores are restored. */
    boolean hasStartedWorker() {
        return hasStartedWorker;
    }

    Optional<GlobalLoop> globals() {
        return globals;
    }

    boolean stepGlobals() {
        GlobalLoop loop = globals.orElseThrow();
        long nowMs = services.clock().monotonicMs();
        boolean worked = nowMs >= loop.waitsUntilMs() && loop.step(nowMs); // a step would sleep during a backoff
        startWorkerIfReady();
        return worked;
    }

    Collection<TaskSpec> allTasks() {
        return layout.tasks().values();
    }

    Set<TopicPartition> changelogsOf(TaskSpec task) {
        return definitions.stores(task).stream()
                .flatMap(store -> store.changelog().stream())
                .collect(Collectors.toSet());
    }

    GroupMembership membership() {
        return membership;
    }

    Worker worker() {
        return worker;
    }

    AppMetrics metrics() {
        return services.metrics();
    }

    void pollReplays() {
        if (requests.mayHaveReplays()) {
            replays.poll(services.clock().monotonicMs());
        }
    }

    void stepRequests() {
        requestLoop.step(services.clock().monotonicMs());
    }

    boolean isPaused() {
        return services.board().control().isPaused(services.clock().monotonicMs());
    }

    void stepFailover() {
        failover.step(services.clock().monotonicMs());
    }

    boolean stepCommitters() {
        return committers.step(services.clock().monotonicMs());
    }

    /** Releases the stores without committing or leaving the group. */
    @Override
    public void close() {
        try (committers;
                requestLoop;
                failover) {
            worker.close();
        } finally {
            globals.ifPresent(GlobalLoop::close);
            globals.ifPresent(loop -> loop.task().close());
        }
    }

    /** Where an instance finds the requests of commands. */
    record RequestSource(LogClient log, DeploymentTopic.Entries readAtStart) {}

    /** What tells one run of an instance from the others. */
    record Run(UUID id, Path directory, ErrorListener errors) {}

    /** What all runs of all instances share. */
    record Application(
            Blueprint blueprint,
            StreamsConfig config,
            Clock clock,
            Map<String, KeyWatch> keyWatches,
            String deploymentId,
            Fills fills,
            Set<String> editedStores) {

        Application(Blueprint blueprint, StreamsConfig config, Clock clock) {
            this(blueprint, config, clock, Map.of(), "", new Fills(blueprint), Set.of());
        }

        static Application of(Topology topology, StreamsConfig config, Clock clock) {
            return new Application(
                    ShadowTopology.of(topology.blueprint(config), topology.settings(config)),
                    topology.settings(config),
                    clock);
        }

        /** Returns services that draw no random numbers. */
        private AppServices services(Run run) {
            RuntimeSettings given = RuntimeSettings.of(config, new ErrorTimeline(clock));
            ErrorRules errors = given.workers().errors();
            var settings = new RuntimeSettings(
                    given.applicationId(),
                    new InstanceIdentity(run.id(), "client"),
                    given.logAddress(),
                    given.configs(),
                    run.directory(),
                    new WorkerSettings(
                            "app",
                            1,
                            given.workers().pollMs(),
                            given.workers().purgeIntervalMs(),
                            new ErrorRules(
                                    errors.classifier(),
                                    errors.handler(),
                                    errors.taskTimeoutMs(),
                                    errors.requestTimeoutMs(),
                                    errors.retryBackoffMs(),
                                    Jitter.NONE,
                                    run.errors())),
                    given.offsetReset(),
                    given.keySerde(),
                    given.valueSerde(),
                    given.extraRetentionMs(),
                    given.snapshots(),
                    given.task());
            return new AppServices(
                    blueprint,
                    settings,
                    clock,
                    new NeverStops(),
                    new AppMetrics(settings.applicationId(), config.metricConfig(), List.of(), false),
                    new StatusBoard(clock),
                    new LocalTasks(),
                    new RestoreReports(clock));
        }

        /** Opens empty stores for a task, apart from all instances. */
        StandbyTask openCopy(TaskSpec task, Path directory, LogClient log) {
            return new TaskDefinitions(services(new Run(new UUID(0, 0), directory, ErrorListener.NONE)), log)
                    .openStandby(task, TaskDefinition.GlobalStores.NONE);
        }
    }

    /** Fails the test if the instance would stop. */
    private static final class NeverStops implements Supervisor {
        @Override
        public boolean shouldRetry(RuntimeException failure) {
            throw new Violation("no instance stops for a fault that is not its own", failure.toString(), failure);
        }

        @Override
        public void shutDown(RuntimeException failure) {
            shouldRetry(failure);
        }

        @Override
        public boolean tryAddThread(String name) {
            return false;
        }
    }
}
