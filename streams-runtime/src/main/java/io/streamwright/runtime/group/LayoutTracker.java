package io.streamwright.runtime.group;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.assign.MemberAssignment;
import io.streamwright.assign.PartitionChanges;
import io.streamwright.assign.Subscription;
import io.streamwright.assign.TaskLayout;
import io.streamwright.assign.TaskSpec;
import io.streamwright.assign.TopicCatalog;
import io.streamwright.errors.StreamsException;
import io.streamwright.log.LogTopics;
import io.streamwright.processor.TaskId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.apache.kafka.common.errors.ApiException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the application's {@link TaskLayout} in step with the topics and partitions on the log.
 *
 * <p>It changes only in a rebalance. The leader decides which topics match the source patterns, and every instance
 * looks up their partitions.
 *
 * <p>Thread-safe: one rebalance at a time replaces an immutable snapshot.
 */
public final class LayoutTracker {
    private static final Logger LOG = LoggerFactory.getLogger(LayoutTracker.class);

    private final Subscription subscription;
    private final LogTopics topics;
    private final Function<TopicCatalog, TaskLayout> planner;
    private final Consumer<List<TaskSpec>> onPlan;
    private final Set<String> reportedTopics = ConcurrentHashMap.newKeySet();
    // Volatile: replaced by the rebalancing thread, read by any.
    private volatile Snapshot snapshot;

    /**
     * Plans with the topics that exist now.
     *
     * @param planner throws a {@link StreamsException} if the topics do not fit the topology
     * @param onPlan takes the tasks of each plan, including the first
     */
    public LayoutTracker(
            Subscription subscription,
            LogTopics topics,
            Function<TopicCatalog, TaskLayout> planner,
            Consumer<List<TaskSpec>> onPlan) {
        this.subscription = subscription;
        this.topics = topics;
        this.planner = planner;
        this.onPlan = onPlan;
        Set<String> matching = subscription.matching(topics);
        Layout layout = new Layout(matching, topics.partitionCounts(subscription.topicsWith(matching)));
        this.snapshot = new Snapshot(layout, planner.apply(layout));
        onPlan.accept(current().tasks());
    }

    public List<Pattern> patterns() {
        return subscription.patterns();
    }

    public TaskLayout current() {
        return snapshot.plan();
    }

    public Map<TaskId, TaskSpec> tasks() {
        return snapshot.tasks();
    }

    public TaskSpec task(TaskId id) {
        return Objects.requireNonNull(tasks().get(id), () -> "the topology has no task " + id);
    }

    /** Returns the topics that the plan reads through patterns. */
    public Set<String> matched() {
        return snapshot.layout().names();
    }

    /** Returns whether a rebalance would change the plan, or find that the application has to stop. */
    public boolean isOutdated() {
        return propose().map(proposed -> !proposed.plan().equals(current())).orElse(true);
    }

    /** Updates the plan before this instance assigns tasks as the leader. */
    public void refresh() {
        propose().ifPresent(this::adopt);
    }

    /**
     * Updates the plan for an assignment.
     *
     * @return false if the assignment has topics or tasks that this instance cannot see; brokers learn of changes one by one
     * @throws StreamsException if partitions have changed in a way that the application cannot follow
     */
    public boolean follow(MemberAssignment assignment) {
        Layout layout = lookUp(() -> assignment.matching().isEmpty() ? matched() : assignment.matching());
        if (!layout.names().containsAll(assignment.matching())
                || !layout.partitions().keySet().containsAll(layout.names())) {
            return false;
        }
        adopt(plan(layout));
        return tasks().keySet().containsAll(Sets.union(assignment.active(), assignment.standby()));
    }

    /** Returns the best plan for the log as it is now; empty if the topics that are already read no longer fit. */
    private Optional<Snapshot> propose() {
        Layout found = lookUp(() -> subscription.matching(topics));
        return tryPlan(found)
                .or(() -> tryPlan(found.matching(matched())).map(known -> withFittingTopics(known, found)));
    }

    private Optional<Snapshot> tryPlan(Layout layout) {
        try {
            return Optional.of(plan(layout));
        } catch (StreamsException unfit) {
            // Reported by withFittingTopics if a new topic is the cause, and otherwise by follow.
            LOG.debug("no plan for partitions={}", layout.partitions(), unfit);
            return Optional.empty();
        }
    }

    private Snapshot withFittingTopics(Snapshot known, Layout found) {
        Snapshot result = known;
        for (String topic :
                new TreeSet<>(Sets.difference(found.names(), known.layout().names()))) {
            try {
                result = plan(found.matching(Sets.union(result.layout().names(), Set.of(topic))));
            } catch (StreamsException unfit) {
                if (reportedTopics.add(topic)) {
                    LOG.error(
                            "topic {} matches a source pattern but is not read, and will prevent the next start: {}",
                            topic,
                            unfit.getMessage());
                }
            }
        }
        return result;
    }

    /** A deleted topic keeps its last partition count: the readers report it. */
    private Layout lookUp(Supplier<Set<String>> matching) {
        Layout known = snapshot.layout();
        try {
            Set<String> names = matching.get();
            Map<String, Integer> partitions = new HashMap<>(known.partitions());
            partitions.keySet().retainAll(subscription.topicsWith(known.names()));
            partitions.putAll(topics.partitionCounts(subscription.topicsWith(names)));
            return new Layout(names, partitions);
        } catch (ApiException failure) {
            LOG.warn("cannot look up the input topics, continuing with the known partitions: {}", failure.toString());
            return known;
        }
    }

    private Snapshot plan(Layout layout) {
        Snapshot known = snapshot;
        if (layout.equals(known.layout())) {
            return known;
        }
        PartitionChanges.requireSafe(known.plan(), layout);
        return new Snapshot(layout, planner.apply(layout));
    }

    private void adopt(Snapshot next) {
        TaskLayout before = current();
        snapshot = next;
        if (!next.plan().equals(before)) {
            onPlan.accept(next.plan().tasks());
            LOG.info(
                    "input topics changed partitions={} was={}",
                    next.plan().inputPartitions(any -> true),
                    before.inputPartitions(any -> true));
        }
    }

    private record Snapshot(Layout layout, TaskLayout plan, Map<TaskId, TaskSpec> tasks) {
        Snapshot(Layout layout, TaskLayout plan) {
            this(layout, plan, Maps.uniqueIndex(plan.tasks(), TaskSpec::id));
        }
    }

    /** The log's metadata at one moment; {@code names} has only the topics that patterns may match. */
    private record Layout(Set<String> names, Map<String, Integer> partitions) implements TopicCatalog {
        Layout matching(Set<String> topics) {
            return new Layout(Set.copyOf(topics), partitions);
        }

        @Override
        public OptionalInt partitionCount(String topic) {
            Integer count = partitions.get(topic);
            return count == null ? OptionalInt.empty() : OptionalInt.of(count);
        }
    }
}
