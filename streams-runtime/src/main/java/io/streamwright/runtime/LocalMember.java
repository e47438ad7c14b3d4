package io.streamwright.runtime;

import com.google.common.collect.Sets;
import io.streamwright.StreamsConfig;
import io.streamwright.assign.AssignorPlacement;
import io.streamwright.assign.GroupLeader;
import io.streamwright.assign.Instance;
import io.streamwright.assign.MemberAssignment;
import io.streamwright.assign.Subscription;
import io.streamwright.assign.TaskInfos;
import io.streamwright.assign.TaskSpec;
import io.streamwright.assign.TopologyAgreement;
import io.streamwright.errors.StreamsException;
import io.streamwright.log.client.EngineLog;
import io.streamwright.log.client.GroupMembership;
import io.streamwright.log.client.MemberOptions;
import io.streamwright.log.client.TopicCreation;
import io.streamwright.loop.Loops;
import io.streamwright.loop.Signal;
import io.streamwright.processor.TaskId;
import io.streamwright.processor.assignment.AssignmentConfigs;
import io.streamwright.processor.assignment.TaskInfo;
import io.streamwright.processor.assignment.TaskTopicPartition;
import io.streamwright.runtime.disk.AbandonedState;
import io.streamwright.runtime.disk.StateDirectory;
import io.streamwright.runtime.disk.TaskDirectories;
import io.streamwright.runtime.group.Failover;
import io.streamwright.runtime.group.LayoutTracker;
import io.streamwright.runtime.group.RebalanceParticipant;
import io.streamwright.runtime.standby.LocalState;
import io.streamwright.runtime.topics.ReplicaRacks;
import io.streamwright.settings.Strictness;
import io.streamwright.store.changelog.ChangelogOffsets;
import io.streamwright.task.StandbyTask;
import io.streamwright.task.TaskDefinition;
import io.streamwright.topology.StoreNode;
import io.streamwright.transaction.committer.Committers;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.apache.kafka.clients.consumer.ConsumerConfig;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigDef;

/**
 * Supplies what a rebalance needs from this instance (its input topics, the changelog offsets of its local state and
 * its task assignor), and prepares the instance for each assignment. Thread-safe.
 */
final class LocalMember implements RebalanceParticipant.Member {
    private static final long FAILOVER_TIMEOUT_MS = 2_000;
    private static final long DEFAULT_SESSION_TIMEOUT_MS = 10_000;

    private final AppServices services;
    private final RuntimeSettings settings;
    private final StreamsConfig config;
    private final EngineLog log;
    private final LayoutTracker layout;
    private final TaskDirectories directories = new TaskDirectories();
    private final LocalState localState;
    private final AbandonedState abandoned;

    /** Creates the member and prepares the state directory. No store may be open yet. */
    LocalMember(
            AppServices services,
            StreamsConfig config,
            EngineLog log,
            LayoutTracker layout,
            TaskDefinitions definitions) {
        this.services = services;
        this.settings = services.settings();
        this.config = config;
        this.log = log;
        this.layout = layout;
        this.localState = new LocalState(
                settings.stateDirectory(),
                directories,
                () -> log.hasSharedGroups() ? tasksWithChangelog() : Set.of(),
                id -> {
                    try (StandbyTask stored =
                            definitions.openStandby(layout.task(id), TaskDefinition.GlobalStores.NONE)) {
                        return stored.positions();
                    }
                });
        StateDirectory directory = new StateDirectory(settings.stateDirectory());
        if (!services.topology().stores().isEmpty()) {
            try {
                directory.prepare(config.getBoolean(StreamsConfig.ALLOW_OS_GROUP_WRITE_ACCESS_CONFIG));
            } catch (StreamsException unusable) {
                boolean isNeeded =
                        services.topology().stores().values().stream().anyMatch(StoreNode::mayBePersistent);
                (isNeeded ? Strictness.STRICT : settings.strictness()).reject(unusable);
            }
        }
        this.abandoned = new AbandonedState(
                directory,
                directories,
                Duration.ofMillis(config.getLong(StreamsConfig.STATE_CLEANUP_DELAY_MS_CONFIG)),
                services.clock(),
                localState::changed);
    }

    TaskDirectories directories() {
        return directories;
    }

    LocalState localState() {
        return localState;
    }

    AbandonedState abandoned() {
        return abandoned;
    }

    MemberOptions options() {
        Set<String> topics = layout.tasks().values().stream()
                .flatMap(task -> task.inputs().keySet().stream())
                .map(TopicPartition::topic)
                .collect(Collectors.toUnmodifiableSet());
        return new MemberOptions(settings.applicationId(), topics, layout.patterns(), settings.stateDirectory());
    }

    RebalanceParticipant createParticipant() {
        var instance = new Instance(
                settings.identity().process(),
                settings.workers().count(),
                config.getString(StreamsConfig.APPLICATION_SERVER_CONFIG),
                RuntimeSettings.consumerSetting(config.originals(), ConsumerConfig.CLIENT_RACK_CONFIG)
                        .orElse(""),
                config.getClientTags(),
                TopologyAgreement.markOf(services.topology()),
                services.localTasks().queryHost());
        var changelogs = new ChangelogOffsets(log.topics(), settings.applicationId(), services.clock());
        var placement = new AssignorPlacement(
                AssignorPlacement.assignor(config),
                AssignmentConfigs.of(config),
                this::tasksToAssign,
                changelogs::ends,
                changelogs::starts);
        var leader = new GroupLeader(
                () -> layout.tasks().keySet(), placement, layout::matched, services.clock(), instance.fingerprint());
        return new RebalanceParticipant(
                settings.applicationId(),
                instance,
                this,
                leader,
                services.supervisor(),
                services.clock(),
                reservation());
    }

    /** Tasks wait for a starting instance as long as for an absent one. A user who sets the session timeout allows for restarts. */
    private Duration reservation() {
        String name = ConsumerConfig.SESSION_TIMEOUT_MS_CONFIG;
        long failoverMs = failoverTimeoutMs();
        return Duration.ofMillis(RuntimeSettings.consumerSetting(config.originals(), name)
                .map(value -> (Long) ConfigDef.parseType(name, value, ConfigDef.Type.LONG))
                .orElse(failoverMs > 0 ? failoverMs : DEFAULT_SESSION_TIMEOUT_MS));
    }

    /** Starts to watch the other instances, if the log and the settings allow that. */
    void startFailover(GroupMembership membership, Committers committers, Loops loops) {
        long timeoutMs = failoverTimeoutMs();
        if (timeoutMs > 0) {
            membership
                    .peers()
                    .ifPresent(peers -> loops.start(
                            "failover",
                            new Failover(
                                    membership,
                                    peers,
                                    new TopicCreation(log.topics(), config.topicSettings()),
                                    timeoutMs,
                                    committers::instanceDeparted,
                                    services.board(),
                                    services.clock()),
                            new Signal()));
        }
    }

    /**
     * Returns {@code failover.timeout.ms} or its default. That is 0 if the user has chosen how long tasks wait for their
     * instance, or if Kafka Streams would read the heartbeats as this topology's input.
     */
    long failoverTimeoutMs() {
        Long configured = config.getLong(StreamsConfig.FAILOVER_TIMEOUT_MS_CONFIG);
        if (configured != null) {
            return configured;
        }
        String topic = config.applicationId() + Subscription.HEARTBEAT_TOPIC_SUFFIX;
        boolean isOff = RuntimeSettings.hasConsumerSetting(config, ConsumerConfig.GROUP_INSTANCE_ID_CONFIG)
                || RuntimeSettings.hasConsumerSetting(config, ConsumerConfig.SESSION_TIMEOUT_MS_CONFIG)
                || layout.patterns().stream()
                        .anyMatch(pattern -> pattern.matcher(topic).matches());
        return isOff ? 0 : FAILOVER_TIMEOUT_MS;
    }

    @Override
    public Map<TaskId, Long> positions(Set<TaskId> inUse) {
        return localState.positions(inUse);
    }

    @Override
    public Set<TopicPartition> inputs(TaskId task) {
        TaskSpec spec = layout.tasks().get(task);
        return spec == null ? Set.of() : spec.inputs().keySet();
    }

    /** An application that has only global stores runs without waiting for another assignment, and its queries need one. */
    @Override
    public void admitted(MemberAssignment assignment) {
        if (layout.tasks().isEmpty()) {
            services.localTasks().assigned(assignment);
        }
    }

    @Override
    public boolean prepare(MemberAssignment assignment) {
        if (!layout.follow(assignment)) {
            return false;
        }
        abandoned.tasksHere(Sets.union(assignment.active(), assignment.standby()));
        assignment.active().forEach(localState::changed);
        services.localTasks().assigned(assignment);
        return true;
    }

    /**
     * Returns the task assignor's description of every task of the application, without the racks of its partitions.
     */
    Map<TaskId, TaskInfo> tasks() {
        return tasks(_ -> Optional.empty());
    }

    private Map<TaskId, TaskInfo> tasks(Function<TopicPartition, Optional<Set<String>>> racks) {
        return TaskInfos.of(
                services.topology(), settings.applicationId(), layout.tasks().values(), racks);
    }

    private Map<TaskId, TaskInfo> tasksToAssign() {
        layout.refresh();
        String strategy = config.getString(StreamsConfig.RACK_AWARE_ASSIGNMENT_STRATEGY_CONFIG);
        if (strategy.equals(StreamsConfig.RACK_AWARE_ASSIGNMENT_STRATEGY_NONE)) {
            return tasks();
        }
        Set<TopicPartition> partitions = tasks().values().stream()
                .flatMap(task -> task.topicPartitions().stream())
                .map(TaskTopicPartition::topicPartition)
                .collect(Collectors.toSet());
        return tasks(ReplicaRacks.of(log.topics(), partitions));
    }

    private Set<TaskId> tasksWithChangelog() {
        return tasks().values().stream()
                .filter(task -> task.topicPartitions().stream().anyMatch(TaskTopicPartition::isChangelog))
                .map(TaskInfo::id)
                .collect(Collectors.toUnmodifiableSet());
    }
}
