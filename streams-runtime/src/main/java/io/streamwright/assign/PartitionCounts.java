package io.streamwright.assign;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.SetMultimap;
import io.streamwright.errors.TopologyException;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.RepartitionTopic;
import io.streamwright.topology.SubTopology;
import io.streamwright.topology.TopicRef;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Resolves the partition count of each topic of a topology. Not thread-safe.
 *
 * <p>By default a repartition topic gets the highest partition count among the inputs of the sub-topologies that write
 * it. In a co-partition group it gets the count of a source topic or explicitly sized topic in the group, or else the
 * group's highest count.
 */
final class PartitionCounts {
    private final Blueprint blueprint;
    private final String applicationId;
    private final TopicCatalog topics;

    /** By topic, the source topics and explicitly sized topics whose highest count it has. */
    private final Map<TopicRef, Set<TopicRef>> sizedBy = new HashMap<>();

    PartitionCounts(Blueprint blueprint, String applicationId, TopicCatalog topics) {
        this.blueprint = blueprint;
        this.applicationId = applicationId;
        this.topics = topics;
    }

    /** Resolves the partition counts of all repartition topics, repeating until no further count can be derived. */
    void resolve() {
        blueprint
                .repartitionTopics()
                .forEach((_, topic) ->
                        topic.partitions().ifPresent(_ -> sizedBy.put(topic.topic(), Set.of(topic.topic()))));
        Set<TopicRef> all = blueprint.repartitionTopics().values().stream()
                .map(RepartitionTopic::topic)
                .collect(Collectors.toSet());
        ListMultimap<TopicRef, SubTopology> writers = ArrayListMultimap.create();
        SetMultimap<TopicRef, TopicRef> successors = HashMultimap.create();
        for (SubTopology part : blueprint.subTopologies()) {
            List<TopicRef> outputs =
                    part.outputs().stream().filter(all::contains).toList();
            outputs.forEach(output -> writers.put(output, part));
            inputs(part).forEach(input -> successors.putAll(input, outputs));
        }
        Set<TopicRef> candidates = all;
        Set<TopicRef> settled;
        do {
            settled = settle(candidates, writers, part -> inputs(part).allMatch(this::isSettled));
            if (settled.isEmpty()) {
                // Sub-topologies that feed each other, as in a foreign-key join, are resolved from their other inputs.
                settled = settle(all, writers, part -> inputs(part).anyMatch(this::isSettled));
            }
            candidates = settled.stream()
                    .flatMap(topic -> successors.get(topic).stream())
                    .collect(Collectors.toSet());
        } while (!settled.isEmpty());
        for (String name : blueprint.repartitionTopics().keySet()) {
            if (!isSettled(TopicRef.internal(name))) {
                throw new TopologyException(
                        "repartition topic " + name
                                + " gets its number of partitions from itself; give it one with Repartitioned.withNumberOfPartitions");
            }
        }
        joinedGroups().forEach(this::alignGroup);
    }

    /** Returns the co-partition groups, merging those that share a topic. */
    private List<Set<String>> joinedGroups() {
        List<Set<String>> result = new ArrayList<>();
        for (Set<String> group : blueprint.copartitioned()) {
            Set<String> joined = new HashSet<>(group);
            result.removeIf(other -> {
                boolean isShared = !Collections.disjoint(other, group);
                if (isShared) {
                    joined.addAll(other);
                }
                return isShared;
            });
            result.add(joined);
        }
        return result;
    }

    /**
     * Derives the partition count of each unresolved candidate from the inputs of the sub-topologies that write
     * it, where those counts are known. Returns the topics that were resolved.
     *
     * @param isKnown tells whether enough of a sub-topology's inputs are resolved
     */
    private Set<TopicRef> settle(
            Set<TopicRef> candidates, ListMultimap<TopicRef, SubTopology> allWriters, Predicate<SubTopology> isKnown) {
        Map<TopicRef, Set<TopicRef>> settled = new HashMap<>();
        for (TopicRef topic : candidates) {
            List<SubTopology> writers = allWriters.get(topic);
            if (!isSettled(topic) && !writers.isEmpty() && writers.stream().allMatch(isKnown)) {
                settled.put(
                        topic, sizesOf(writers.stream().flatMap(this::inputs).filter(this::isSettled)));
            }
        }
        sizedBy.putAll(settled);
        return settled.keySet();
    }

    private Set<TopicRef> sizesOf(Stream<TopicRef> all) {
        return all.flatMap(topic -> sizedBy.getOrDefault(topic, Set.of(topic)).stream())
                .collect(Collectors.toSet());
    }

    /** Returns {@link TaskLayout#sizedBy}. */
    Map<String, Set<String>> sizedBy() {
        Map<String, Set<String>> byName = new HashMap<>();
        sizedBy.forEach((topic, sizes) -> byName.put(
                topic.resolve(applicationId),
                sizes.stream().map(size -> size.resolve(applicationId)).collect(Collectors.toUnmodifiableSet())));
        return byName;
    }

    /** Returns the partition count of an existing topic or a resolved repartition topic. */
    int of(TopicRef topic) {
        return sizedBy.getOrDefault(topic, Set.of(topic)).stream()
                .mapToInt(this::given)
                .max()
                .orElse(0);
    }

    private int given(TopicRef topic) {
        RepartitionTopic sized =
                topic.internal() ? blueprint.repartitionTopics().get(topic.name()) : null;
        if (sized != null) {
            return sized.partitions().orElseThrow();
        }
        return topics.partitionCount(topic.resolve(applicationId))
                .orElseThrow(() -> new TopologyException("topic " + topic.resolve(applicationId) + " does not exist"));
    }

    /** Returns a sub-topology's task count, which is the partition count of its largest input. */
    int taskCount(SubTopology part) {
        return inputs(part).allMatch(this::isSettled)
                ? inputs(part).mapToInt(this::of).max().orElse(0)
                : 0;
    }

    private Stream<TopicRef> inputs(SubTopology part) {
        return part.sources().stream().flatMap(source -> SourceTopics.of(source, topics).stream());
    }

    private boolean isSettled(TopicRef topic) {
        return !topic.internal() || sizedBy.containsKey(topic);
    }

    private void alignGroup(Set<String> group) {
        Map<String, Integer> fixed = new TreeMap<>();
        for (String name : group) {
            RepartitionTopic topic = blueprint.repartitionTopics().get(name);
            if (topic == null) {
                fixed.put(name, of(TopicRef.external(name)));
            } else if (topic.partitions().isPresent()) {
                fixed.put(name, topic.partitions().getAsInt());
            }
        }
        if (fixed.values().stream().distinct().count() > 1) {
            throw new TopologyException(
                    "topics that are joined or merged by key need the same number of partitions, but have: "
                            + fixed.entrySet().stream()
                                    .map(entry -> entry.getKey() + "=" + entry.getValue())
                                    .collect(Collectors.joining(", "))
                            + "; repartition one of them with KStream.repartition");
        }
        Set<TopicRef> sizes =
                sizesOf((fixed.isEmpty() ? group : fixed.keySet()).stream().map(this::named));
        group.forEach(name -> sizedBy.put(named(name), sizes));
    }

    private TopicRef named(String name) {
        return new TopicRef(name, blueprint.repartitionTopics().containsKey(name));
    }
}
