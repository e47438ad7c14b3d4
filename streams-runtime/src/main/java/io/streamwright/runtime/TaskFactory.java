package io.streamwright.runtime;

import io.streamwright.AutoOffsetReset;
import io.streamwright.assign.TaskSpec;
import io.streamwright.log.GroupMembership;
import io.streamwright.log.LogClient;
import io.streamwright.log.WriterLoad;
import io.streamwright.log.WriterOptions;
import io.streamwright.loop.Clock;
import io.streamwright.processor.TaskId;
import io.streamwright.runtime.offsets.OffsetHistory;
import io.streamwright.runtime.topics.RepartitionPurge;
import io.streamwright.runtime.topics.TopicSetup;
import io.streamwright.store.TaskStore;
import io.streamwright.store.changelog.RestoreProgress;
import io.streamwright.task.StandbyTask;
import io.streamwright.task.Task;
import io.streamwright.task.TaskDefinition;
import io.streamwright.task.TaskEnvironment;
import io.streamwright.task.TaskSettings;
import io.streamwright.task.input.TaskInput;
import io.streamwright.task.time.UpstreamMonitor;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.SinkNode;
import io.streamwright.topology.SourceNode;
import io.streamwright.topology.StoreNode;
import io.streamwright.topology.TopologyNode;
import io.streamwright.transaction.TransactionEvent;
import io.streamwright.transaction.TransactionResources;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/** Creates tasks from the topology and the configuration. Shared by all workers. */
final class TaskFactory {
    /** How long one attempt to open a transactional id may take before it is retried. */
    private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(5);

    private static final int MAX_ADDED_TASKS = 10_000;

    private final Blueprint program;
    private final RuntimeSettings settings;
    private final TaskSettings taskSettings;
    private final int tasks;
    private final LogClient log;
    private final Supplier<GroupMembership> membership;
    private final TopicSetup topics;
    private final OffsetHistory offsetHistory;
    private final UpstreamMonitor upstream;
    private final RestoreProgress restoreProgress;
    private final TaskDefinition.GlobalStores globals;

    TaskFactory(
            Blueprint program,
            RuntimeSettings settings,
            int tasks,
            LogClient log,
            Supplier<GroupMembership> membership,
            TopicSetup topics,
            UpstreamMonitor upstream,
            RestoreProgress restoreProgress,
            TaskDefinition.GlobalStores globals) {
        this.program = program;
        this.settings = settings;
        this.taskSettings = settings.task().sharedBy(tasks);
        this.tasks = tasks;
        this.log = log;
        this.membership = membership;
        this.topics = topics;
        this.offsetHistory =
                new OffsetHistory(log.topics(), settings.applicationId(), settings.stateDirectory(), Clock.system());
        this.upstream = upstream;
        this.restoreProgress = restoreProgress;
        this.globals = globals;
    }

    /** Returns how many tasks the application has at most: new partitions and matching topics add some. */
    int mostTasks() {
        return tasks + MAX_ADDED_TASKS;
    }

    /**
     * Creates a task that is not open yet.
     *
     * @param events posts log responses to the worker's mailbox
     */
    Task create(TaskSpec planned, TaskInput input, Consumer<TransactionEvent> events, WorkerSupport support) {
        TaskId id = planned.id();
        TransactionResources resources = new TransactionResources(
                id,
                log,
                new WriterOptions(
                        settings.applicationId() + "-" + id,
                        Duration.ofMillis(settings.task().transactionTimeoutMs()),
                        OPEN_TIMEOUT,
                        writerLoad(planned),
                        WriterOptions.Completion.DECIDED),
                membership.get(),
                restoreProgress,
                settings.workers().errors());
        return new Task(
                definition(planned),
                environment(planned, support),
                taskSettings,
                input,
                resources,
                upstream,
                events,
                topics::outputPartitions);
    }

    /**
     * Creates a standby task and opens its stores.
     *
     * @throws io.streamwright.errors.LockException if the stores are already open elsewhere
     */
    StandbyTask createStandby(TaskSpec planned, WorkerSupport support) {
        return new StandbyTask(definition(planned), environment(planned, support), taskSettings);
    }

    private WriterLoad writerLoad(TaskSpec planned) {
        Set<String> sinkTopics = new HashSet<>();
        boolean hasDynamicTopics = false;
        for (TopologyNode node : planned.subTopology().nodes()) {
            if (node instanceof SinkNode sink) {
                if (sink.target() instanceof SinkNode.FixedTopic fixed) {
                    sinkTopics.add(fixed.topic().resolve(settings.applicationId()));
                } else {
                    hasDynamicTopics = true;
                }
            }
        }
        Set<String> changelogs = stores(planned).stream()
                .filter(TaskStore::writesChangelog)
                .flatMap(store -> store.changelog().stream())
                .map(TopicPartition::topic)
                .collect(Collectors.toSet());
        // New partitions and matching topics add tasks, with higher partition numbers.
        int writers = Math.max(tasks, planned.id().partition() + 1);
        return new WriterLoad(writers, sinkTopics, changelogs, hasDynamicTopics);
    }

    private TaskDefinition definition(TaskSpec planned) {
        return new TaskDefinition(
                planned.subTopology(),
                planned.inputs(),
                stores(planned),
                restoredThrough(planned),
                globals,
                offsetResets(planned),
                input -> offsetHistory.requireNeverCommitted(Set.of(input)));
    }

    private TaskEnvironment environment(TaskSpec planned, WorkerSupport support) {
        return new TaskEnvironment(
                settings.applicationId(),
                planned.id(),
                settings.configs(),
                settings.stateDirectory().resolve(planned.id().toString()).toFile(),
                settings.keySerde().get(),
                settings.valueSerde().get(),
                support.clock(),
                support.metrics());
    }

    OffsetHistory offsetHistory() {
        return offsetHistory;
    }

    /** Creates a purger for the consumed records of repartition topics. */
    RepartitionPurge purge() {
        return new RepartitionPurge(
                log.topics(),
                log.blockingCalls(),
                program.repartitionTopics().values().stream()
                        .map(topic -> topic.topic().resolve(settings.applicationId()))
                        .collect(Collectors.toUnmodifiableSet()),
                settings.workers().purgeIntervalMs());
    }

    private List<TaskStore> stores(TaskSpec planned) {
        List<TaskStore> stores = new ArrayList<>();
        for (String name : planned.subTopology().stores()) {
            StoreNode node = program.stores().get(name);
            if (node == null) {
                throw new IllegalArgumentException("the program has no store " + name);
            }
            Optional<TopicPartition> changelog = node.changelog()
                    .map(topic -> new TopicPartition(
                            topic.resolve(settings.applicationId()),
                            planned.id().partition()));
            boolean writesChangelog =
                    changelog.isPresent() && node.sourceAsChangelog().isEmpty();
            stores.add(new TaskStore(node.builder(), changelog, writesChangelog));
        }
        return stores;
    }

    private Map<String, String> restoredThrough(TaskSpec planned) {
        Map<String, String> keepers = new HashMap<>();
        for (String name : planned.subTopology().stores()) {
            StoreNode node = program.stores().get(name);
            if (node != null) {
                node.restoredThrough().ifPresent(keeper -> keepers.put(name, keeper));
            }
        }
        return keepers;
    }

    private Map<TopicPartition, AutoOffsetReset> offsetResets(TaskSpec planned) {
        Map<TopicPartition, AutoOffsetReset> resets = new HashMap<>();
        planned.inputs()
                .forEach((partition, source) -> planned.subTopology().nodes().stream()
                        .filter(node ->
                                node instanceof SourceNode && node.name().equals(source))
                        .map(SourceNode.class::cast)
                        .findFirst()
                        .map(node -> node.offsetReset() == null ? settings.offsetReset() : node.offsetReset())
                        .ifPresent(reset -> resets.put(partition, reset)));
        return resets;
    }
}
