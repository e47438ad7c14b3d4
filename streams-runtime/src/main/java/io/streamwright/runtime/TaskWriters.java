package io.streamwright.runtime;

import io.streamwright.assign.TaskSpec;
import io.streamwright.log.GroupCommitSupport;
import io.streamwright.log.GroupMembership;
import io.streamwright.log.LogClient;
import io.streamwright.log.WriterLoad;
import io.streamwright.log.WriterOptions;
import io.streamwright.processor.TaskId;
import io.streamwright.store.TaskStore;
import io.streamwright.topology.SinkNode;
import io.streamwright.topology.TopologyNode;
import io.streamwright.transaction.OwnProducer;
import io.streamwright.transaction.TaskWriter;
import io.streamwright.transaction.committer.CommitterResources;
import io.streamwright.transaction.committer.CommitterSettings;
import io.streamwright.transaction.committer.Committers;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;

/**
 * Connects an instance's tasks to the log: through shared committers, or each through a producer of its own.
 *
 * <p>Thread-safe.
 */
final class TaskWriters {
    /** How long one attempt to open a transactional id may take before it is retried. */
    private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(5);

    private static final long MAX_BUFFER_BYTES = 64L << 20;
    private static final int HEAP_BYTES_PER_BUFFER_BYTE = 16;

    private final AppServices services;
    private final RuntimeSettings settings;
    private final TaskDefinitions definitions;
    private final LogClient log;
    private final GroupMembership membership;
    private final int initialTasks;
    private final Optional<Committers> committers;

    /**
     * Starts the committers, if there are to be any.
     *
     * @param groupCommit empty for a producer per task
     */
    TaskWriters(
            AppServices services,
            TaskDefinitions definitions,
            LogClient log,
            GroupMembership membership,
            List<TaskSpec> tasks,
            Optional<GroupCommitSupport> groupCommit,
            Cleanup cleanup) {
        this.services = services;
        this.settings = services.settings();
        this.definitions = definitions;
        this.log = log;
        this.membership = membership;
        this.initialTasks = tasks.size();
        this.committers = groupCommit.filter(any -> !tasks.isEmpty()).map(support -> committers(support, tasks));
        committers.ifPresent(shared -> {
            cleanup.add(shared::close);
            shared.start(settings.workers().namePrefix(), services.supervisor()::fatal);
        });
    }

    private Committers committers(GroupCommitSupport support, List<TaskSpec> tasks) {
        Set<String> topics = new HashSet<>();
        boolean hasDynamicTopics = false;
        for (TaskSpec task : tasks) {
            WriterLoad load = loadOf(task);
            topics.addAll(load.topics());
            topics.addAll(load.changelogs());
            hasDynamicTopics |= load.hasDynamicTopics();
        }
        // The ids outlive the process, so that a restart ends the transactions that a crash has left open.
        String instance = membership
                .instanceId()
                .orElseGet(() -> settings.identity().process().toString());
        var committerSettings = new CommitterSettings(
                settings.applicationId(),
                instance,
                transactionTimeout(),
                OPEN_TIMEOUT,
                new WriterLoad(Committers.COUNT, topics, Set.of(), hasDynamicTopics),
                Math.min(MAX_BUFFER_BYTES, Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_BUFFER_BYTE),
                settings.stateDirectory(),
                settings.workers().errors());
        return new Committers(
                new CommitterResources(support, log.topics(), membership, committerSettings, services.clock()));
    }

    TaskWriter writerFor(TaskSpec task) {
        return committers.isPresent()
                ? committers.get().writerFor(task.id())
                : new OwnProducer(log, ownOptions(task), membership);
    }

    /**
     * Creates the commit schedule of a worker.
     *
     * @param wake makes the worker ask its schedule again
     */
    CommitSchedule scheduleFor(Runnable wake) {
        LongSupplier clockMs = services.clock()::monotonicMs;
        return committers.isPresent()
                ? new GroupCommitSchedule(committers.get().gathering().attend(wake), clockMs)
                : new TaskCommitSchedule(clockMs);
    }

    /** Returns the transactional ids under which these tasks commit. */
    Set<String> transactionalIds(List<TaskId> tasks) {
        return committers
                .map(Committers::transactionalIds)
                .orElseGet(() -> tasks.stream().map(this::ownId).collect(Collectors.toSet()));
    }

    /**
     * Returns whether committed output may wait behind a transaction that a committer has left open. A task with a
     * producer of its own does not continue before it has ended such a transaction.
     */
    boolean mayHoldBackOutput() {
        return committers.map(Committers::isOpening).orElse(false);
    }

    /** Returns the transactional id that a task has to itself; empty if it shares transactions. */
    Optional<String> exclusiveId(TaskId task) {
        return committers.isPresent() ? Optional.empty() : Optional.of(ownId(task));
    }

    private String ownId(TaskId task) {
        return OwnProducer.transactionalId(settings.applicationId(), task);
    }

    private WriterOptions ownOptions(TaskSpec task) {
        return new WriterOptions(
                ownId(task.id()), transactionTimeout(), OPEN_TIMEOUT, loadOf(task), WriterOptions.Completion.DECIDED);
    }

    private Duration transactionTimeout() {
        return Duration.ofMillis(settings.task().transactionTimeoutMs());
    }

    private WriterLoad loadOf(TaskSpec spec) {
        Set<String> sinkTopics = new HashSet<>();
        boolean hasDynamicTopics = false;
        for (TopologyNode node : spec.subTopology().nodes()) {
            if (node instanceof SinkNode sink) {
                if (sink.target() instanceof SinkNode.FixedTopic fixed) {
                    sinkTopics.add(fixed.topic().resolve(settings.applicationId()));
                } else {
                    hasDynamicTopics = true;
                }
            }
        }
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
