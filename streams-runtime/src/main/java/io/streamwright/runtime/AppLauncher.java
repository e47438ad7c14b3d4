package io.streamwright.runtime;

import com.google.common.collect.Sets;
import io.streamwright.StreamsConfig;
import io.streamwright.assign.AssignorPlacement;
import io.streamwright.assign.GroupLeader;
import io.streamwright.assign.Instance;
import io.streamwright.assign.InternalTopicSettings;
import io.streamwright.assign.LayoutResolver;
import io.streamwright.assign.MemberState;
import io.streamwright.assign.Subscription;
import io.streamwright.assign.TaskInfos;
import io.streamwright.assign.TaskLayout;
import io.streamwright.assign.TaskPlacement;
import io.streamwright.assign.TopologyAgreement;
import io.streamwright.errors.StreamsUncaughtExceptionHandler.StreamThreadExceptionResponse;
import io.streamwright.log.LogClient;
import io.streamwright.log.MemberOptions;
import io.streamwright.log.ReaderOptions;
import io.streamwright.loop.BlockingCalls;
import io.streamwright.processor.TaskId;
import io.streamwright.processor.assignment.AssignmentConfigs;
import io.streamwright.processor.assignment.TaskInfo;
import io.streamwright.processor.assignment.TaskTopicPartition;
import io.streamwright.runtime.deployment.DeploymentCheck;
import io.streamwright.runtime.disk.AbandonedState;
import io.streamwright.runtime.disk.StateDirectory;
import io.streamwright.runtime.group.LayoutTracker;
import io.streamwright.runtime.group.RebalanceParticipant;
import io.streamwright.runtime.offsets.ExpiredOffsetsCheck;
import io.streamwright.runtime.standby.LocalState;
import io.streamwright.runtime.standby.StandbySupport;
import io.streamwright.runtime.standby.Standbys;
import io.streamwright.runtime.topics.ReplicaRacks;
import io.streamwright.runtime.topics.TopicSetup;
import io.streamwright.runtime.topics.TopicWatcher;
import io.streamwright.store.changelog.ChangelogEnds;
import io.streamwright.task.StandbyTask;
import io.streamwright.task.time.UpstreamMonitor;
import io.streamwright.topology.Blueprint;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts an application on an open log: topics, group membership, then workers. Runs on the starting thread. */
final class AppLauncher {
    private static final Logger LOG = LoggerFactory.getLogger(AppLauncher.class);

    private final Blueprint program;
    private final StreamsConfig config;
    private final RuntimeSettings settings;
    private final WorkerSupport support;
    private final RestoreReports restoreReports;

    AppLauncher(
            Blueprint program,
            StreamsConfig config,
            RuntimeSettings settings,
            WorkerSupport support,
            RestoreReports restoreReports) {
        this.program = program;
        this.config = config;
        this.settings = settings;
        this.support = support;
        this.restoreReports = restoreReports;
    }

    /** Builds the application's components and starts its workers. If this throws, no worker was started. */
    void launch(RunningApp app) {
        LogClient log = app.log();
        Duration metadataMaxAge = TopicWatcher.metadataMaxAge(config);
        TopicSetup topics = new TopicSetup(
                log.topics(),
                config.getBoolean(StreamsConfig.EMBEDDED_AUTO_CREATE_TOPICS_CONFIG)
                        && !log.topics().areMadeByOthers(),
                config.getInt(StreamsConfig.EMBEDDED_DEFAULT_PARTITIONS_CONFIG));
        StartCalls calls = new StartCalls(
                settings.workers().errors(),
                support.clock(),
                () -> support.lifecycle().state().isRunningOrRebalancing());
        LayoutTracker plan = calls.make("look up the topics", () -> plan(log));
        var deployment = new DeploymentCheck(program, plan.current(), config, log.forBookkeeping(), support.clock());
        calls.make("check the deployment", deployment::verify).log();
        var sampler = new BlockingCalls(settings.workers().namePrefix() + "-watermarks");
        app.stopOnRelease(sampler::close);
        var upstream = new UpstreamMonitor(
                program,
                () -> plan.current().tasks(),
                settings.applicationId(),
                settings.task().time(),
                log.topics(),
                support.clock(),
                sampler);
        TaskFactory factory = new TaskFactory(
                program,
                settings,
                plan.tasks().size(),
                log,
                app::membership,
                topics,
                upstream,
                restoreReports,
                app.globalStores());
        Function<TaskId, StandbyTask> opener = opener(plan, factory);
        LocalState localState = new LocalState(
                settings.stateDirectory(),
                () -> log.hasSharedGroups() ? logged(infos(plan)) : Set.of(),
                task -> positionsOnDisk(task, opener));
        AbandonedState abandoned = abandoned(localState);
        RebalanceParticipant seat =
                seat(app, plan, localState, abandoned, () -> calls.run("record the deployment", deployment::record));
        app.seat(seat);
        // Before joining, because topics created later would trigger another rebalance.
        calls.run(
                "create the internal topics",
                () -> topics.createMissing(plan.current().internalTopics()));
        app.stopOnRelease(abandoned::close);
        app.joined(calls.make("join the group", () -> log.join(member(plan), seat)));
        // After joining, because offsets cannot expire from then on.
        var offsets = new ExpiredOffsetsCheck(log.forBookkeeping(), settings.applicationId(), factory.offsetHistory());
        calls.run(
                "check the committed offsets",
                () -> offsets.verify(infos(plan).values(), plan.current().internalTopics()));

        Optional<GlobalFactory.Opened> globals = globals(app, plan.current());
        Standbys standbys = standbys(log, seat, localState, opener);
        app.standbys(standbys);
        WorkerPool workers = new WorkerPool(
                plan,
                settings.workers(),
                name -> new Worker(name, List.of(), factory, log.openReader(ReaderOptions.DEFAULT), support),
                support.lifecycle(),
                standbys,
                () -> app.membership().requestRound());
        int globalTasks = globals.isPresent() ? 1 : 0;
        app.meter(new ProgressMeter(support.board(), log, () -> workers.held().size() + globalTasks, upstream));
        app.workers(workers);
        seat.begin(workers);
        LOG.info(
                "application {} starts tasks={} log={} state.dir={}",
                settings.applicationId(),
                plan.tasks().size(),
                config.bootstrapServers(),
                settings.stateDirectory());
        abandoned.start(settings.workers().namePrefix() + "-cleaner");
        watchTopics(app, seat, plan, topics, metadataMaxAge);
        app.startLoops();
    }

    private LayoutTracker plan(LogClient log) {
        return new LayoutTracker(
                new Subscription(program, settings.applicationId()),
                log.topics(),
                known ->
                        LayoutResolver.plan(program, settings.applicationId(), known, InternalTopicSettings.of(config)),
                support.localTasks()::planned);
    }

    private void watchTopics(
            RunningApp app, RebalanceParticipant seat, LayoutTracker plan, TopicSetup topics, Duration metadataMaxAge) {
        boolean isRemote = app.log().topics().areMadeByOthers();
        if (!isRemote && plan.patterns().isEmpty()) {
            return; // a topic of the embedded log keeps its partitions
        }
        TopicWatcher watcher = new TopicWatcher(
                settings.workers().namePrefix() + "-topics",
                isRemote ? metadataMaxAge : TopicWatcher.MIN_INTERVAL,
                () -> {
                    if (plan.isOutdated() && support.lifecycle().state().isRunningOrRebalancing()) {
                        app.membership().requestRound();
                    }
                    topics.refreshOutputs();
                },
                seat::end);
        app.stopOnRelease(watcher::close);
    }

    /** Prepares the state directory and returns its cleaner. No store may be open yet. */
    private AbandonedState abandoned(LocalState localState) {
        StateDirectory directory = new StateDirectory(settings.stateDirectory());
        if (!program.stores().isEmpty()) {
            directory.prepare(config.getBoolean(StreamsConfig.ALLOW_OS_GROUP_WRITE_ACCESS_CONFIG));
        }
        long maxAgeMs = config.getLong(StreamsConfig.STATE_CLEANUP_DIR_MAX_AGE_MS_CONFIG);
        if (maxAgeMs != StreamsConfig.STATE_CLEANUP_DIR_MAX_AGE_MS_DISABLED) {
            directory.deleteOlderThan(
                    Duration.ofMillis(maxAgeMs), support.clock().nowMs());
        }
        return new AbandonedState(
                directory,
                Duration.ofMillis(config.getLong(StreamsConfig.STATE_CLEANUP_DELAY_MS_CONFIG)),
                support.clock(),
                localState::changed);
    }

    private RebalanceParticipant seat(
            RunningApp app,
            LayoutTracker plan,
            LocalState localState,
            AbandonedState abandoned,
            Runnable beforeTasksOpen) {
        Uuid drawn = Uuid.randomUuid();
        UUID process = new UUID(drawn.getMostSignificantBits(), drawn.getLeastSignificantBits());
        String host = config.getString(StreamsConfig.APPLICATION_SERVER_CONFIG);
        Instance instance = new Instance(
                process,
                settings.workers().count(),
                host,
                rack(),
                config.getClientTags(),
                TopologyAgreement.markOf(program));
        return new RebalanceParticipant(
                settings.applicationId(),
                (generation, held, present, stop) -> new MemberState(
                        instance.with(app.wantedWorkers(instance.workers())),
                        generation,
                        held,
                        localState.positions(present),
                        stop),
                new GroupLeader(placement(plan, app.log()), plan::matched, support.clock(), instance.program()),
                part -> {
                    if (!plan.follow(part)) {
                        return false;
                    }
                    beforeTasksOpen.run();
                    abandoned.tasksHere(Sets.union(part.active(), part.standby()));
                    part.active().forEach(localState::changed);
                    support.localTasks().assigned(part);
                    return true;
                },
                refusal -> support.judge().judge(refusal) == StreamThreadExceptionResponse.REPLACE_THREAD,
                cause -> support.judge().shutDown(cause),
                support.clock());
    }

    private TaskPlacement placement(LayoutTracker plan, LogClient log) {
        boolean racksCount = !config.getString(StreamsConfig.RACK_AWARE_ASSIGNMENT_STRATEGY_CONFIG)
                .equals(StreamsConfig.RACK_AWARE_ASSIGNMENT_STRATEGY_NONE);
        return new AssignorPlacement(
                AssignorPlacement.assignor(config),
                AssignmentConfigs.of(config),
                () -> {
                    plan.refresh();
                    return racksCount ? withRacks(plan, log) : infos(plan);
                },
                (changelogs, sources) -> ChangelogEnds.of(log.topics(), settings.applicationId(), changelogs, sources));
    }

    private Map<TaskId, TaskInfo> infos(LayoutTracker plan) {
        return TaskInfos.of(program, settings.applicationId(), plan.tasks().values(), partition -> Optional.empty());
    }

    private Map<TaskId, TaskInfo> withRacks(LayoutTracker plan, LogClient log) {
        Set<TopicPartition> partitions = infos(plan).values().stream()
                .flatMap(task -> task.topicPartitions().stream())
                .map(TaskTopicPartition::topicPartition)
                .collect(Collectors.toSet());
        return TaskInfos.of(
                program, settings.applicationId(), plan.tasks().values(), ReplicaRacks.of(log.topics(), partitions));
    }

    private Function<TaskId, StandbyTask> opener(LayoutTracker plan, TaskFactory factory) {
        return id -> factory.createStandby(
                Objects.requireNonNull(plan.tasks().get(id), () -> "the program has no task " + id), support);
    }

    private static long positionsOnDisk(TaskId task, Function<TaskId, StandbyTask> opener) {
        try (StandbyTask found = opener.apply(task)) {
            return found.positions();
        }
    }

    private static Set<TaskId> logged(Map<TaskId, TaskInfo> infos) {
        return infos.values().stream()
                .filter(task -> task.topicPartitions().stream().anyMatch(TaskTopicPartition::isChangelog))
                .map(TaskInfo::id)
                .collect(Collectors.toUnmodifiableSet());
    }

    private Standbys standbys(
            LogClient log, RebalanceParticipant seat, LocalState localState, Function<TaskId, StandbyTask> opener) {
        String name = settings.workers().namePrefix() + "-standby";
        return new Standbys(
                name,
                log,
                new StandbySupport(
                        new StandbySupport.Settings(
                                settings.applicationId(),
                                settings.workers().pollMs(),
                                config.getLong(StreamsConfig.ACCEPTABLE_RECOVERY_LAG_CONFIG),
                                settings.workers().errors(),
                                support.clock()),
                        opener,
                        localState,
                        restoreReports.ofStandbys(),
                        support.localTasks()::opened,
                        seat::standbyCaughtUp,
                        LoopSupervisor.of(support)),
                support.lifecycle()::workerJoining);
    }

    private MemberOptions member(LayoutTracker plan) {
        Set<String> topics = plan.tasks().values().stream()
                .flatMap(task -> task.inputs().keySet().stream())
                .map(TopicPartition::topic)
                .collect(Collectors.toUnmodifiableSet());
        return new MemberOptions(settings.applicationId(), topics, plan.patterns(), settings.stateDirectory());
    }

    /** Returns {@code client.rack} under the most specific prefix, or an empty string if it is not set. */
    private String rack() {
        return Stream.of(StreamsConfig.MAIN_CONSUMER_PREFIX, StreamsConfig.CONSUMER_PREFIX, "")
                .flatMap(prefix ->
                        Optional.ofNullable(config.originals().get(prefix + ConsumerConfig.CLIENT_RACK_CONFIG))
                                .stream())
                .map(Object::toString)
                .findFirst()
                .orElse("");
    }

    private Optional<GlobalFactory.Opened> globals(RunningApp app, TaskLayout plan) {
        Optional<GlobalFactory.Opened> globals =
                new GlobalFactory(program, settings).open(plan.globalInputs(), app.log(), support, restoreReports);
        globals.ifPresent(opened -> {
            GlobalLoop loop = new GlobalLoop(settings.workers().namePrefix() + "-global", opened.reader(), support);
            support.localTasks().opened(opened.task());
            support.lifecycle().workersStarting(Set.of(loop.name()));
            app.global(opened.task(), loop);
        });
        return globals;
    }
}
