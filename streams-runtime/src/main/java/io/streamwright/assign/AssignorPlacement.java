package io.streamwright.assign;

import com.google.common.collect.Maps;
import io.streamwright.StreamsConfig;
import io.streamwright.errors.TaskAssignmentException;
import io.streamwright.loop.Causes;
import io.streamwright.processor.TaskId;
import io.streamwright.processor.assignment.AssignmentConfigs;
import io.streamwright.processor.assignment.ProcessId;
import io.streamwright.processor.assignment.TaskAssignor;
import io.streamwright.processor.assignment.TaskInfo;
import io.streamwright.processor.assignment.TaskTopicPartition;
import io.streamwright.processor.assignment.assignors.HighAvailabilityTaskAssignor;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Assignment;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.GroupAssignment;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.GroupSubscription;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides which instance should run each active and standby task, by calling a {@link TaskAssignor} (KIP-924).
 * Thread-safe: calls are serialized.
 */
public final class AssignorPlacement implements TaskPlacement {
    private static final Logger LOG = LoggerFactory.getLogger(AssignorPlacement.class);

    private final TaskAssignor assignor;
    private final AssignmentConfigs configs;
    private final Supplier<Map<TaskId, TaskInfo>> describer;
    private final Ends ends;
    private final Function<Set<TopicPartition>, Map<TopicPartition, Long>> starts;
    private SortedMap<TaskId, TaskInfo> tasks = new TreeMap<>();

    /**
     * Creates an adapter that assigns tasks to group members with an already configured {@code assignor}.
     *
     * @param describer supplies the application's current tasks
     * @param ends looks up changelog end offsets to compute task lags; not called if the group has one instance, and it
     *     has local state only for its active tasks
     * @param starts looks up the start offsets of changelogs, since deleted records are no lag
     */
    public AssignorPlacement(
            TaskAssignor assignor,
            AssignmentConfigs configs,
            Supplier<Map<TaskId, TaskInfo>> describer,
            Ends ends,
            Function<Set<TopicPartition>, Map<TopicPartition, Long>> starts) {
        this.assignor = assignor;
        this.configs = configs;
        this.describer = describer;
        this.ends = ends;
        this.starts = starts;
    }

    /**
     * Creates the configured or default assignor.
     *
     * @throws ConfigException if it cannot be instantiated
     */
    public static TaskAssignor assignor(StreamsConfig config) {
        @Nullable String name = config.getString(StreamsConfig.TASK_ASSIGNOR_CLASS_CONFIG);
        if (name == null) {
            TaskAssignor assignor = new HighAvailabilityTaskAssignor();
            assignor.configure(config.originals());
            return assignor;
        }
        try {
            return config.getConfiguredInstances(List.of(name), TaskAssignor.class, Map.of())
                    .getFirst();
        } catch (KafkaException | ClassCastException e) {
            ConfigException refused = new ConfigException(
                    StreamsConfig.TASK_ASSIGNOR_CLASS_CONFIG,
                    name,
                    "give the name of a class that implements " + TaskAssignor.class.getName()
                            + " and has a public constructor without arguments: " + Causes.message(e));
            refused.initCause(e);
            throw refused;
        }
    }

    /**
     * Runs the task assignor, reports the validation result to its {@code onAssignmentComputed}, and returns each
     * member's tasks.
     *
     * @param members the subscription data of each group member, by member id
     * @throws TaskAssignmentException if the assignor throws or its assignment is invalid
     */
    @Override
    public synchronized Placement place(Map<String, MemberState> members) {
        tasks = new TreeMap<>(describer.get());
        boolean isOneWithoutState = members.size() == 1
                && members.values().iterator().next().positions().isEmpty();
        Map<TaskId, Long> endsOfTasks = isOneWithoutState ? Map.of() : endsOfTasks();
        Map<TaskId, Long> startsOfTasks =
                startsOf(Maps.filterValues(endsOfTasks, end -> end > configs.acceptableRecoveryLag())
                        .keySet());
        SortedMap<String, ProcessDescription> descriptions = new TreeMap<>();
        members.forEach(
                (member, state) -> descriptions.put(member, description(member, state, startsOfTasks, endsOfTasks)));
        TaskDistribution result = TaskDistribution.of(assignor, configs, tasks, descriptions.values());
        Map<String, Assignment> assignments = new TreeMap<>();
        Map<String, Set<TaskId>> active = new HashMap<>();
        Map<String, Set<TaskId>> standby = new HashMap<>();
        if (result.isComplete()) {
            Map<ProcessId, ProcessTasks> shares = result.shares();
            descriptions.forEach((member, description) -> {
                ProcessTasks share = shares.get(description.id());
                Set<TaskId> runs = share == null ? Set.of() : share.active();
                active.put(member, runs);
                standby.put(member, share == null ? Set.of() : share.standbys());
                assignments.put(member, new Assignment(List.copyOf(inputs(runs))));
            });
        }
        try {
            assignor.onAssignmentComputed(
                    new GroupAssignment(assignments),
                    new GroupSubscription(subscriptions(members.keySet())),
                    result.error());
        } catch (Throwable e) {
            throw new TaskAssignmentException(
                    TaskDistribution.nameOf(assignor) + " failed in onAssignmentComputed: " + e, e);
        }
        result.requireComplete();
        return new Placement(active, standby, result.followUp());
    }

    /**
     * Returns the sum of the changelog end offsets of each task that has changelogs, for computing task lags; empty if
     * the lookup fails.
     */
    private Map<TaskId, Long> endsOfTasks() {
        Set<TopicPartition> changelogs = new HashSet<>();
        Set<TopicPartition> sources = new HashSet<>();
        tasks.values().stream().flatMap(AssignorPlacement::changelogs).forEach(changelog -> {
            changelogs.add(changelog.topicPartition());
            if (changelog.isSource()) {
                sources.add(changelog.topicPartition());
            }
        });
        if (changelogs.isEmpty()) {
            return Map.of();
        }
        Map<TopicPartition, Long> known;
        try {
            known = ends.of(changelogs, sources);
        } catch (KafkaException e) {
            LOG.warn("task lags are unavailable, assigning without them: {}", e.toString());
            return Map.of();
        }
        return sumsByTask(known);
    }

    /** Returns the sum of the changelog start offsets of some tasks; empty if the lookup fails, which only overstates lags. */
    private Map<TaskId, Long> startsOf(Set<TaskId> wanted) {
        Set<TopicPartition> changelogs = tasks.values().stream()
                .filter(task -> wanted.contains(task.id()))
                .flatMap(AssignorPlacement::changelogs)
                .map(TaskTopicPartition::topicPartition)
                .collect(Collectors.toSet());
        try {
            return changelogs.isEmpty() ? Map.of() : sumsByTask(starts.apply(changelogs));
        } catch (KafkaException e) {
            LOG.warn("the start offsets of changelogs are unavailable, assigning without them: {}", e.toString());
            return Map.of();
        }
    }

    /** Leaves out a task if the offset of one of its changelogs is unknown. */
    private Map<TaskId, Long> sumsByTask(Map<TopicPartition, Long> known) {
        Map<TaskId, Long> sums = new HashMap<>();
        tasks.forEach((id, task) -> {
            if (changelogs(task).allMatch(changelog -> known.containsKey(changelog.topicPartition()))) {
                changelogs(task)
                        .forEach(changelog ->
                                sums.merge(id, known.getOrDefault(changelog.topicPartition(), 0L), Long::sum));
            }
        });
        return sums;
    }

    private static Stream<TaskTopicPartition> changelogs(TaskInfo task) {
        return task.topicPartitions().stream().filter(TaskTopicPartition::isChangelog);
    }

    private static ProcessDescription description(
            String member, MemberState state, Map<TaskId, Long> starts, Map<TaskId, Long> ends) {
        SortedSet<TaskId> standbys = new TreeSet<>(state.positions().keySet());
        standbys.removeAll(state.held());
        Map<TaskId, Long> lags = new HashMap<>();
        ends.forEach((task, end) -> {
            long position =
                    Math.max(starts.getOrDefault(task, 0L), state.positions().getOrDefault(task, 0L));
            lags.put(task, Math.max(0, end - position));
        });
        state.held().forEach(task -> lags.put(task, 0L));
        return new ProcessDescription(
                state.instance(),
                new TreeMap<>(Map.of(
                        member,
                        Stream.concat(state.held().stream(), standbys.stream()).toList())),
                new TreeSet<>(state.held()),
                standbys,
                lags);
    }

    /**
     * Returns a consumer subscription for each member id, to pass to {@code TaskAssignor.onAssignmentComputed}. Every
     * member subscribes to all input topics.
     */
    private Map<String, Subscription> subscriptions(Set<String> members) {
        List<String> topics = inputs(tasks.keySet()).stream()
                .map(TopicPartition::topic)
                .distinct()
                .sorted()
                .toList();
        Map<String, Subscription> subscriptions = new TreeMap<>();
        members.forEach(member -> subscriptions.put(member, new Subscription(topics)));
        return subscriptions;
    }

    private List<TopicPartition> inputs(Collection<TaskId> wanted) {
        return tasks.values().stream()
                .filter(task -> wanted.contains(task.id()))
                .flatMap(task -> task.topicPartitions().stream())
                .filter(TaskTopicPartition::isSource)
                .map(TaskTopicPartition::topicPartition)
                .toList();
    }

    /** Looks up the offsets up to which stores must be restored. Must be thread-safe. */
    @FunctionalInterface
    public interface Ends {

        /**
         * Returns the end offset of each changelog that responds.
         *
         * @param sources the changelogs that are also source topics, which end at the committed offset
         * @throws KafkaException if the lookup fails
         */
        Map<TopicPartition, Long> of(Set<TopicPartition> changelogs, Set<TopicPartition> sources);
    }
}
