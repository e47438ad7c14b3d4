package io.streamwright.runtime;

import io.streamwright.Dialect;
import io.streamwright.StreamsConfig;
import io.streamwright.Strictness;
import io.streamwright.ThreadMetadata;
import io.streamwright.assign.InternalTopicSettings;
import io.streamwright.assign.LayoutResolver;
import io.streamwright.assign.Subscription;
import io.streamwright.assign.TaskLayout;
import io.streamwright.assign.TaskSpec;
import io.streamwright.errors.MisconfiguredInternalTopicException;
import io.streamwright.errors.MissingSourceTopicException;
import io.streamwright.errors.TopologyException;
import io.streamwright.log.GroupMembership;
import io.streamwright.log.LogClient;
import io.streamwright.log.OutputPartitioner;
import io.streamwright.log.TopicSpec;
import io.streamwright.log.client.BoundedLookup;
import io.streamwright.log.client.PartitionLookups;
import io.streamwright.log.client.TopicCreation;
import io.streamwright.loop.BlockingCalls;
import io.streamwright.loop.LastSteps;
import io.streamwright.loop.Pause;
import io.streamwright.runtime.deployment.Deployment;
import io.streamwright.runtime.deployment.DeploymentCheck;
import io.streamwright.runtime.deployment.DeploymentTopic;
import io.streamwright.runtime.deployment.FillEnd;
import io.streamwright.runtime.deployment.LedgerTopic;
import io.streamwright.runtime.deployment.Readings;
import io.streamwright.runtime.deployment.RecordedIds;
import io.streamwright.runtime.deployment.RepairMark;
import io.streamwright.runtime.disk.ReplacedState;
import io.streamwright.runtime.disk.StateDirectory;
import io.streamwright.runtime.group.Failover;
import io.streamwright.runtime.group.LayoutTracker;
import io.streamwright.runtime.group.RebalanceParticipant;
import io.streamwright.runtime.offsets.ExpiredOffsetsCheck;
import io.streamwright.runtime.query.MetadataQueries;
import io.streamwright.runtime.reading.Supervisor;
import io.streamwright.runtime.request.RequestFeed;
import io.streamwright.runtime.shadow.OriginalOffsets;
import io.streamwright.runtime.shadow.ShadowStart;
import io.streamwright.runtime.standby.StandbySupport;
import io.streamwright.runtime.standby.Standbys;
import io.streamwright.runtime.status.ProgressMeter;
import io.streamwright.runtime.status.StatusLoop;
import io.streamwright.runtime.topics.Limitations;
import io.streamwright.runtime.topics.StreamTimeRetention;
import io.streamwright.runtime.topics.TopicSetup;
import io.streamwright.runtime.topics.TopicWatcher;
import io.streamwright.runtime.topics.WindowChangelogs;
import io.streamwright.store.rocksdb.DiskSpaceWait;
import io.streamwright.task.StandbyTask;
import io.streamwright.task.fault.RunHistory;
import io.streamwright.task.graph.SharedWork;
import io.streamwright.task.input.InputLimits;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.ShadowTopics;
import io.streamwright.transaction.RetryPolicy;
import io.streamwright.transaction.committer.ThreadedLoops;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.errors.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An application that has joined its group, with the threads that run its {@link Engine}. Thread-safe. */
final class RunningApp {
    private static final Logger LOG = LoggerFactory.getLogger(RunningApp.class);

    /** How long to wait for a shutdown request to reach the other instances. */
    private static final Duration GROUP_SHUTDOWN_TIMEOUT = Duration.ofSeconds(10);

    private static final long MISSING_TOPIC_BACKOFF_MS = 1_000;
    private static final long CLOSE_CHECK_MS = 10;

    private final AppServices services;
    private final LogClient log;
    private final RebalanceParticipant participant;
    private final GroupMembership membership;
    private final Runnable limitations;
    private final Set<String> fixedOutputs;
    private final Engine engine;
    private final Standbys standbys;
    private final WorkerPool workers;
    private final RequestFeed requests;
    private final Optional<OriginalOffsets> original;
    // Volatile: set by the thread that starts the workers.
    private volatile boolean hasStartedWorkers;

    /**
     * Checks that the stores are compatible with existing state, creates the internal topics and joins the group. No
     * task opens before {@link #start}.
     *
     * @param cleanup receives a close action for each resource as it is opened; the caller runs it, even if this
     *     constructor throws
     * @param remainsInGroup evaluated at shutdown: whether the instance keeps its group membership for a restart
     *     instead of leaving
     */
    RunningApp(
            AppServices services,
            StreamsConfig config,
            LogClient log,
            Cleanup cleanup,
            BooleanSupplier remainsInGroup) {
        this.services = services;
        this.log = log;
        RuntimeSettings settings = services.settings();
        String applicationId = settings.applicationId();
        Duration metadataMaxAge = TopicWatcher.metadataMaxAge(config);
        boolean isRemote = log.topics().areMadeByOthers();
        Optional<ShadowStart> shadow =
                ShadowTopics.of(config).map(any -> new ShadowStart(services.topology(), config, log.forBookkeeping()));
        var topics = new TopicSetup(
                log,
                config.getBoolean(StreamsConfig.EMBEDDED_AUTO_CREATE_TOPICS_CONFIG) && !isRemote,
                config.getInt(StreamsConfig.EMBEDDED_DEFAULT_PARTITIONS_CONFIG),
                settings.strictness(),
                topic -> shadow.ifPresent(start -> start.createIfCopy(topic)));
        if (isRemote && settings.strictness() == Strictness.LENIENT) {
            awaitBrokers();
        }
        Optional<ShadowStart> following = shadow.filter(start -> !call("look up the history", start::isLive));
        shadow.ifPresent(start -> run(
                "create the copies of the outputs",
                following.isPresent() ? start::createCopies : start::createReadCopies));
        LayoutTracker layout = lookUpTopics(config);
        var deployment = new DeploymentCheck(
                services.topology(), layout.current(), config, log.forBookkeeping(), services.clock());
        following.ifPresent(start -> run(
                "record the shadow",
                () -> start.record(layout.current(), services.clock().nowMs())));
        call("check the deployment", deployment::verify).log();
        OutputPartitioner partitioner = deployment.openPartitioner();
        cleanup.add(partitioner::close);
        services.localTasks().partitioner(partitioner);

        var definitions = new TaskDefinitions(
                services, log, deployment.keyWatches(), deployment.fills(), deployment.editedStores());
        var member = new LocalMember(
                services,
                config,
                log,
                layout,
                definitions,
                () -> retried("record the deployment", () -> {
                    deployment.record();
                    return true;
                }));
        this.participant = member.createParticipant();
        // Before joining, because topics created later would trigger another rebalance.
        run(
                "create the internal topics",
                () -> new RecordedIds(log.forBookkeeping(), applicationId)
                        .assignAround(
                                () -> createInternalTopics(topics, layout.current(), config),
                                layout.current(),
                                config,
                                services.clock()));
        run(
                "check the local state",
                () -> ReplacedState.delete(
                        new StateDirectory(settings.stateDirectory()), log.forBookkeeping(), applicationId));
        this.fixedOutputs = fixedOutputs(services.topology(), config, following.isPresent());
        topics.lookUpOutputs(fixedOutputs);
        this.membership = call("join the group", () -> log.join(member.options(), participant));
        cleanup.add(() -> leaveGroup(remainsInGroup.getAsBoolean()));
        if (config.bootstrapServers().startsWith("memory:")
                && config.getString(StreamsConfig.STATE_DIR_CONFIG) == null) {
            cleanup.add(new StateDirectory(settings.stateDirectory())::deleteTemporary);
        }
        DiskSpaceWait diskSpace = DiskSpaceWait.enable(settings.stateDirectory(), services.supervisor()::isActive);
        cleanup.add(diskSpace::close);
        cleanup.add(member.abandoned()::close);
        // After joining, because offsets cannot expire from then on.
        var offsets = new ExpiredOffsetsCheck(log.forBookkeeping(), applicationId, definitions.offsetHistory());
        run(
                "check the committed offsets",
                () -> offsets.verify(member.tasks().values(), layout.current().internalTopics()));

        var background = new BlockingCalls(threadName("background"));
        cleanup.add(background::close);
        deployment.readings().start(background);
        cleanup.add(deployment.readings()::close);
        var loops = new ThreadedLoops(settings.workers().namePrefix(), services.clock(), services.supervisor()::fatal);
        cleanup.add(loops::close);
        RunHistory history = call(
                "look up the history",
                () -> new RunHistory(
                        LedgerTopic.highWatermark(log.forBookkeeping().topics(), applicationId),
                        DeploymentTopic.highWatermark(log.forBookkeeping().topics(), applicationId),
                        deployment::topicId));
        this.engine = new Engine(
                services,
                config,
                definitions,
                log,
                topics,
                layout::current,
                membership,
                settings.task().time(),
                new Engine.Threads(loops, background, SharedWork.withThreads()),
                history,
                cleanup);
        engine.showRowsTo(deployment.rowReaders());
        // After joining, because Kafka Streams would not purge them.
        var changelogs = new WindowChangelogs(log.forBookkeeping().topics(), settings.extraRetentionMs());
        engine.purge()
                .addChangelogs(call(
                        "check the changelogs of windows",
                        () -> changelogs.prepare(services.topology(), applicationId)));
        this.standbys = new Standbys(
                threadName("standby"),
                log,
                new StandbySupport(
                        new StandbySupport.Settings(
                                applicationId,
                                settings.workers().pollMs(),
                                config.getLong(StreamsConfig.ACCEPTABLE_RECOVERY_LAG_CONFIG),
                                settings.workers().errors(),
                                services.clock()),
                        id -> openStandby(engine, layout.task(id)),
                        member.directories(),
                        member.localState(),
                        services.restoreReports().standbys(),
                        services.localTasks(),
                        participant::standbyCaughtUp,
                        services.supervisor(),
                        engine.createLookups(),
                        services::watchFollower));
        services.metrics()
                .threadGroup("stream-state-updater-metrics", standbys.name())
                .value(
                        "standby-updating-tasks",
                        "The number of open standby tasks",
                        () -> services.localTasks().assignedStandbys().size());
        this.workers = new WorkerPool(engine, layout, standbys, member.directories(), membership);

        this.original = following.map(
                start -> call("look up the original", () -> start.limits(layout::current, this::limitShadow)));
        original.ifPresent(limits -> limits.start(
                UntracedLoops.of(loops, definitions), services.board().control()::isLive));
        this.requests = new RequestFeed(
                log.forBookkeeping(),
                applicationId,
                engine.repartitionTopics(),
                services.board(),
                services.clock(),
                workers::wakeup);
        requests.start(deployment.history(), UntracedLoops.of(loops, definitions));
        member.abandoned().start(threadName("cleaner"));
        member.startFailover(membership, engine.writers().committers(), UntracedLoops.of(loops, definitions));
        if (isRemote || !layout.patterns().isEmpty()) { // a topic of the embedded log keeps its partitions
            var watcher = new TopicWatcher(
                    threadName("topics"),
                    isRemote ? metadataMaxAge : TopicWatcher.MIN_INTERVAL,
                    () -> checkTopics(layout, topics),
                    services.supervisor()::fatal);
            cleanup.add(watcher::close);
            services.board().errors().observe(watcher::errorOccurred);
        }
        FillEnd fillEnd = deployment.fillEnd();
        long summaryMs = config.getLong(StreamsConfig.LOG_SUMMARY_INTERVAL_MS_CONFIG);
        cleanup.add(new StatusLoop(
                threadName("status"),
                services.statusSources(),
                log.forBookkeeping(),
                summaryMs,
                () -> everySecond(diskSpace, fillEnd, deployment.readings(), background))::close);
        logStart(config, layout.current());
        this.limitations =
                isRemote ? () -> logLimitations(config, layout.current(), member.failoverTimeoutMs() > 0) : () -> {};
    }

    private void limitShadow(InputLimits limits) {
        services.board().control().limitShadow(limits);
        workers.wakeup();
    }

    private void everySecond(DiskSpaceWait diskSpace, FillEnd fillEnd, Readings readings, Executor background) {
        readings.poll();
        fillEnd.poll(background);
        pollReplays();
        diskSpace.checkBlockedWrites();
        workers.isolateSlowTasks(background);
        participant.limitWaitForMovingTasks();
        log.forBookkeeping().pushMetrics(services.metrics().registry(), threadName(GlobalLoop.ROLE));
    }

    private void pollReplays() {
        if (requests.mayHaveReplays()) {
            engine.replays().poll(services.clock().monotonicMs());
        }
    }

    private void createInternalTopics(TopicSetup topics, TaskLayout layout, StreamsConfig config) {
        String applicationId = services.settings().applicationId();
        var creation = new TopicCreation(log.topics(), config.topicSettings());
        var retention = new StreamTimeRetention(
                new TopicCreation(log.forBookkeeping().topics(), creation.common()),
                applicationId,
                DeploymentTopic.specFor(applicationId, config.topicSettings()));
        Map<String, Long> finiteMs = new WindowChangelogs(
                        log.topics(), services.settings().extraRetentionMs())
                .finiteRetentionsMs(services.topology(), applicationId);
        topics.createMissing(
                layout.internalTopics(),
                topic -> creation.create(Optional.ofNullable(finiteMs.get(topic.name()))
                        .map(ms -> retention.choose(topic, ms))
                        .orElse(topic)));
    }

    /** Says which optional features are off. That takes many requests, so call it after {@link #start}. */
    void logLimitations() {
        limitations.run();
    }

    private void logLimitations(StreamsConfig config, TaskLayout layout, boolean hasFailover) {
        String applicationId = services.settings().applicationId();
        Map<String, TopicSpec> optional = new HashMap<>();
        if (hasFailover) {
            optional.put(Limitations.FAILOVER, Failover.topicOf(applicationId));
        }
        if (!layout.internalTopics().isEmpty()) {
            optional.put(Limitations.DEPLOYMENT_CHECK, DeploymentTopic.specFor(applicationId, config.topicSettings()));
        }
        try {
            Limitations.of(
                            new TopicCreation(log.forBookkeeping().topics(), config.topicSettings()),
                            applicationId,
                            layout.internalTopics().stream()
                                    .collect(Collectors.toMap(TopicSpec::name, TopicSpec::config)),
                            fixedOutputs,
                            optional)
                    .log();
        } catch (RuntimeException failure) { // also that of a log which is closed meanwhile
            LOG.warn("it is not known which optional features are off: {}", failure.toString());
        }
    }

    private void logStart(StreamsConfig config, TaskLayout layout) {
        RuntimeSettings settings = services.settings();
        LOG.info(
                "application {} starts tasks={} log={} state.dir={} threads={} stores={} internal.topics={}"
                        + " commit.interval.ms={} transaction.timeout.ms={} state.memory.max.bytes={} heap.max.bytes={}",
                settings.applicationId(),
                layout.tasks().size(),
                settings.logAddress(),
                settings.stateDirectory(),
                settings.workers().count(),
                services.topology().stores().size(),
                layout.internalTopics().size(),
                settings.task().commitIntervalMs(),
                settings.task().transactionTimeoutMs(),
                settings.task().stateMemoryMaxBytes(),
                Runtime.getRuntime().maxMemory());
        LOG.info("application {} has the settings {}", settings.applicationId(), config.displayedSettings());
    }

    private <T> T call(String action, Supplier<T> call) {
        services.board().startupStep(Optional.of(action));
        try {
            return retried(action, call);
        } finally {
            services.board().startupStep(Optional.empty());
        }
    }

    private <T> T retried(String action, Supplier<T> call) {
        return RetryPolicy.call(
                services.settings().workers().errors(),
                services.clock(),
                services.supervisor()::isActive,
                action,
                call);
    }

    private void run(String action, Runnable call) {
        call(action, () -> {
            call.run();
            return true;
        });
    }

    private StandbyTask openStandby(Engine tasks, TaskSpec spec) {
        StandbyTask task = tasks.createStandby(spec);
        try {
            task.publishMetrics(services.metrics().taskGroup(threadName("standby"), spec.id()));
            return task;
        } catch (Throwable e) { // from a metrics reporter; the task has already locked its directory
            Optional.ofNullable(LastSteps.take(List.of(task::close), null)).ifPresent(e::addSuppressed);
            throw e;
        }
    }

    /** Waits for the first response without a time limit, as Kafka Streams does. {@code close()} ends the wait at once. */
    private void awaitBrokers() {
        while (true) {
            try {
                call("reach the brokers", this::listTopicsUnlessClosed);
                return;
            } catch (TimeoutException silence) {
                if (!services.supervisor().isActive()) {
                    throw silence;
                }
                services.settings().strictness().reject(silence);
            }
        }
    }

    private Set<String> listTopicsUnlessClosed() {
        CompletableFuture<Set<String>> response = BoundedLookup.send(log.blockingCalls(), log.topics()::names);
        while (!response.isDone()) {
            if (!services.supervisor().isActive()) {
                throw new TimeoutException("the application was closed before a broker responded");
            }
            Pause.forMs(CLOSE_CHECK_MS);
        }
        return PartitionLookups.resultOf(response);
    }

    /** In the replacement jar, {@code REPLACE_THREAD} makes the start wait for missing source topics. */
    private LayoutTracker lookUpTopics(StreamsConfig config) {
        while (true) {
            try {
                return call("look up the topics", () -> trackLayout(config));
            } catch (MissingSourceTopicException missing) {
                Supervisor supervisor = services.supervisor();
                boolean waits = supervisor.isActive()
                        && (missing instanceof LayoutResolver.UnmatchedPatternException
                                || (Dialect.CURRENT.startsInBackground() && supervisor.shouldRetry(missing)));
                if (!waits) {
                    throw missing;
                }
                LOG.warn("the topics are looked up again in {} ms: {}", MISSING_TOPIC_BACKOFF_MS, missing.getMessage());
                Pause.forMs(MISSING_TOPIC_BACKOFF_MS);
            } catch (MisconfiguredInternalTopicException | TopologyException misfit) {
                // an unfinished rescale has grown only some topics
                RepairMark.refuseStart(log.topics(), services.settings().applicationId(), Deployment.EMPTY);
                throw misfit;
            }
        }
    }

    private LayoutTracker trackLayout(StreamsConfig config) {
        Blueprint topology = services.topology();
        String applicationId = services.settings().applicationId();
        return new LayoutTracker(
                new Subscription(topology, applicationId),
                log.topics(),
                topics -> LayoutResolver.resolve(
                        topology,
                        applicationId,
                        topics,
                        InternalTopicSettings.of(config),
                        services.settings().strictness()),
                services.localTasks()::allTasks,
                services.settings().strictness());
    }

    private void leaveGroup(boolean keepsMembership) {
        participant.awaitShutdownSent(GROUP_SHUTDOWN_TIMEOUT);
        if (keepsMembership) {
            membership.suspend();
        } else {
            membership.close();
        }
    }

    private static Set<String> fixedOutputs(Blueprint topology, StreamsConfig config, boolean isShadow) {
        Set<String> outputs = new HashSet<>(ShadowTopics.writtenFor(topology, config));
        Optional.ofNullable(config.deadLetterQueueTopic())
                .map(topic -> ShadowTopics.writtenFor(topic, config))
                .ifPresent(outputs::add);
        return isShadow
                ? outputs
                : outputs.stream()
                        .map(new ShadowTopics(config.applicationId())::declaredName)
                        .collect(Collectors.toSet());
    }

    private String threadName(String role) {
        return services.settings().workers().namePrefix() + "-" + role;
    }

    private void checkTopics(LayoutTracker layout, TopicSetup topics) {
        if (layout.isOutdated() && services.supervisor().isActive()) {
            membership.requestRound();
        }
        topics.refreshOutputs();
        if (Dialect.CURRENT.failsWithoutInputTopic()) {
            Set<String> deleted = layout.findDeletedInputs();
            if (!deleted.isEmpty() && services.supervisor().isActive()) {
                services.supervisor()
                        .shouldRetry(new MissingSourceTopicException("input topics " + deleted + " were deleted"));
            }
        }
    }

    /** Applies the first assignment. Workers start once any global stores are restored. */
    void start() {
        pollReplays();
        participant.begin(workers);
        engine.globalLoop()
                .ifPresentOrElse(loop -> loop.start(this::startWorkers, workers::abandon), this::startWorkers);
    }

    private void startWorkers() {
        workers.start();
        hasStartedWorkers = true;
        services.board().signal();
    }

    /** Returns whether the workers were started, which happens when the global stores are restored. */
    boolean hasStartedWorkers() {
        return hasStartedWorkers;
    }

    GroupMembership membership() {
        return membership;
    }

    int applicationTasks() {
        return workers.applicationTasks();
    }

    LogClient log() {
        return log;
    }

    AppProgress progress() {
        int globalTasks = engine.globalLoop().isPresent() ? 1 : 0;
        return new ProgressMeter(
                        services.board(),
                        log,
                        () -> workers.held().size() + globalTasks,
                        engine.writers().committers()::mayHoldBackOutput,
                        engine.upstream(),
                        engine.repartitionTopics(),
                        engine.replays(),
                        ends -> original.map(offsets -> offsets.readableEnds(ends))
                                .orElse(ends))
                .read();
    }

    Set<ThreadMetadata> threads(MetadataQueries metadata) {
        String clientId = services.settings().identity().clientId();
        Set<ThreadMetadata> threads = new HashSet<>(metadata.workers(workers.assignment(), log, clientId));
        metadata.standbyThread(standbys.name(), log, clientId).ifPresent(threads::add);
        return threads;
    }

    Optional<String> addWorker() {
        return workers.add();
    }

    void addInitialWorkers(int count) {
        workers.resize(workers.targetWorkers() + count);
    }

    Optional<WorkerPool.Removal> removeWorker() {
        return workers.remove();
    }

    void wakeWorkers() {
        workers.wakeup();
    }

    boolean isOwnThread() {
        return workers.hasCurrentThread()
                || engine.globalLoop().filter(GlobalLoop::isCurrent).isPresent()
                || standbys.isCurrent();
    }

    /** Asks all instances to shut down, through a rebalance. */
    void shutDownGroup(String reason) {
        participant.requestShutdown(reason);
        membership.requestRound();
    }

    /** Asks this instance's threads to commit and end. */
    void requestClose() {
        workers.requestClose();
        standbys.requestClose();
        engine.globalLoop().ifPresent(GlobalLoop::requestClose);
    }
}
