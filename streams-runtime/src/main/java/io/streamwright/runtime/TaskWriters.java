package io.streamwright.runtime;

import com.google.common.base.Strings;
import io.streamwright.StreamsConfig;
import io.streamwright.assign.TaskSpec;
import io.streamwright.bytes.HeapShare;
import io.streamwright.change.replay.ReplayTopic;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.GroupCommitSupport;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.WriterLoad;
import io.streamwright.loop.Loops;
import io.streamwright.store.TaskStore;
import io.streamwright.topology.ShadowTopics;
import io.streamwright.topology.SubTopology;
import io.streamwright.topology.TopicRef;
import io.streamwright.transaction.TaskWriter;
import io.streamwright.transaction.committer.CommitCapacity;
import io.streamwright.transaction.committer.CommitterResources;
import io.streamwright.transaction.committer.CommitterSettings;
import io.streamwright.transaction.committer.Committers;
import io.streamwright.transaction.committer.Gathering;
import io.streamwright.transaction.committer.HandOverPlan;
import io.streamwright.transaction.committer.OwnCommitters;
import io.streamwright.transaction.committer.SharedCommitters;
import io.streamwright.transaction.committer.StagedGathering;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * Chooses the committers of an instance, and connects its tasks and workers to them.
 *
 * <p>Thread-safe.
 */
final class TaskWriters {
    /** How long one attempt to open a transactional id may take before it is retried. */
    private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(5);

    private final AppServices services;
    private final RuntimeSettings settings;
    private final StreamsConfig config;
    private final TaskDefinitions definitions;

    private final int initialTasks;

    /** The topics for dead letters and late records, which any task may write. */
    private final Set<String> sideOutputs;

    private final Optional<HandOverPlan> handOver;
    private final Committers committers;

    /** Starts the shared committers, unless the settings or the log ask for one for each task. */
    TaskWriters(
            AppServices services,
            StreamsConfig config,
            TaskDefinitions definitions,
            EngineLog log,
            GroupMembership membership,
            List<TaskSpec> tasks,
            Loops loops) {
        this.services = services;
        this.config = config;
        this.settings = services.settings();
        this.definitions = definitions;
        this.initialTasks = tasks.size();
        this.sideOutputs = Stream.of(
                        Strings.nullToEmpty(config.deadLetterQueueTopic()),
                        Strings.nullToEmpty(config.getString(StreamsConfig.LATE_RECORDS_TOPIC_CONFIG)))
                .filter(topic -> !topic.isBlank())
                .map(topic -> ShadowTopics.writtenFor(topic, config))
                .collect(Collectors.toSet());
        GroupCommitSupport support = log.groupCommit();
        var committerSettings = new CommitterSettings(
                settings.applicationId(),
                Duration.ofMillis(settings.task().transactionTimeoutMs()),
                OPEN_TIMEOUT,
                HeapShare.UNCOMMITTED_OUTPUT.bytes(),
                settings.stateDirectory(),
                settings.workers().errors());
        var resources = new CommitterResources(
                support,
                log.topics(),
                membership,
                committerSettings,
                services.clock(),
                Set.of(new ReplayTopic(settings.applicationId()).name()));
        String scope = config.getString(StreamsConfig.TRANSACTION_SCOPE_CONFIG);
        boolean shares = support.sharesTransactions()
                && !scope.equalsIgnoreCase(StreamsConfig.TRANSACTION_SCOPE_TASK)
                && !tasks.isEmpty();
        this.handOver = shares && config.getBoolean(StreamsConfig.REPARTITION_HAND_OVER_CONFIG)
                ? Optional.of(HandOverPlan.of(services.topology(), this::needsNoOffsets, settings.applicationId()))
                        .filter(plan -> !plan.topics().isEmpty())
                : Optional.empty();
        Loops untraced = UntracedLoops.of(loops, definitions);
        this.committers = shares
                ? new SharedCommitters(
                        resources,
                        instanceName(log, membership),
                        loadOf(tasks),
                        // A lane writes to about as many partitions as there are tasks.
                        CommitCapacity.ofProcess(
                                Math.min(settings.workers().count(), tasks.size()),
                                support.compressorSize().times(tasks.size())),
                        handOver,
                        log.hasSharedGroups(),
                        untraced)
                : new OwnCommitters(resources, untraced);
        MarkerSweeps.start(
                resources,
                tasks,
                loadOf(tasks).topics(),
                ShadowTopics.of(config).isPresent(),
                untraced);
    }

    /**
     * Returns whether a sub-topology can work on records that are not in its topics. Calls identify records by their
     * offsets, and a stream waits for a repartitioned table by them. A store without a changelog of its own is checked against its input.
     */
    private boolean needsNoOffsets(SubTopology reader) {
        return !reader.delaysRecords()
                && !reader.tableJoins().waitsForUpstream()
                && reader.stores().stream()
                        .map(services.topology().stores()::get)
                        .allMatch(store -> store != null
                                && store.changelog().isPresent()
                                && store.sourceAsChangelog()
                                        .filter(TopicRef::internal)
                                        .isEmpty());
    }

    /** The name outlives the process if it can, so that a restart ends the transactions that a crash has left open. */
    private String instanceName(EngineLog log, GroupMembership membership) {
        return membership
                .instanceId()
                .orElseGet(() ->
                        log.hasSharedGroups() ? settings.identity().process().toString() : "local");
    }

    Committers committers() {
        return committers;
    }

    TaskWriter writerFor(TaskSpec task) {
        return committers.writerFor(task.id(), loadOf(task));
    }

    /**
     * Creates the commit schedule of a worker.
     *
     * @param wake makes the worker ask its schedule again
     */
    CommitSchedule scheduleFor(Runnable wake) {
        long timeoutMs = settings.task().transactionTimeoutMs();
        Gathering.Attendee attendee = committers.attend(wake);
        return handOver.isEmpty()
                ? new CommitSchedule(attendee, timeoutMs)
                : new HandOverSchedule((StagedGathering.StagedAttendee) attendee, timeoutMs, handOver.get());
    }

    private WriterLoad loadOf(List<TaskSpec> tasks) {
        Set<String> topics = new HashSet<>();
        boolean hasDynamicTopics = false;
        for (TaskSpec task : tasks) {
            WriterLoad load = loadOf(task);
            topics.addAll(load.topics());
            topics.addAll(load.changelogs());
            hasDynamicTopics |= load.hasDynamicTopics();
        }
        return new WriterLoad(SharedCommitters.MIN_COUNT, topics, Set.of(), hasDynamicTopics);
    }

    private WriterLoad loadOf(TaskSpec spec) {
        Set<String> sinkTopics = new HashSet<>(sideOutputs);
        spec.subTopology().outputs().forEach(topic -> sinkTopics.add(ShadowTopics.writtenFor(topic, config)));
        // A shadow may go live.
        ShadowTopics.of(config)
                .ifPresent(names -> sinkTopics.addAll(
                        sinkTopics.stream().map(names::declaredName).toList()));
        // The last transaction of an id may be that of an earlier version.
        sinkTopics.addAll(definitions.formerTopics());
        boolean hasDynamicTopics = spec.subTopology().sinks().stream()
                .anyMatch(sink -> sink.topic().isEmpty());
        Set<String> changelogs = definitions.stores(spec).stream()
                .filter(TaskStore::writesChangelog)
                .flatMap(store -> store.changelog().stream())
                .map(TopicPartition::topic)
                .collect(Collectors.toSet());
        // New partitions and matching topics add tasks, with higher partition numbers.
        int writers = Math.max(initialTasks, spec.id().partition() + 1);
        return new WriterLoad(writers, sinkTopics, changelogs, hasDynamicTopics);
    }
}
