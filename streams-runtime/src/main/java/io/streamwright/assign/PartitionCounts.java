package io.streamwright.assign;

import io.streamwright.errors.TopologyException;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.RepartitionTopic;
import io.streamwright.topology.SinkNode;
import io.streamwright.topology.SubTopology;
import io.streamwright.topology.TopicRef;
import io.streamwright.topology.TopologyNode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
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
    private final Map<String, Integer> repartition = new HashMap<>();

    PartitionCounts(Blueprint blueprint, String applicationId, TopicCatalog topics) {
        this.blueprint = blueprint;
        this.applicationId = applicationId;
        this.topics = topics;
    }

    /** Resolves the partition counts of all repartition topics, repeating until no further count can be derived. */
    void resolve() {
        blueprint
                .repartitionTopics()
                .forEach((name, topic) -> topic.partitions().ifPresent(count -> repartition.put(name, count)));
        for (int pass = 0; pass <= blueprint.repartitionTopics().size(); pass++) {
            // Sub-topologies that feed each other, as in a foreign-key join, are resolved from their other inputs.
            if (!settle(part -> largestInput(part)) && !settle(part -> largestSettledInput(part))) {
                break;
            }
        }
        for (String name : blueprint.repartitionTopics().keySet()) {
            if (!repartition.containsKey(name)) {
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
     * Derives the partition count of each unresolved repartition topic from the inputs of the sub-topologies that write
     * it, where those counts are known. Returns whether any topic was resolved.
     *
     * @param input returns the largest input partition count of a sub-topology, if known
     */
    private boolean settle(Function<SubTopology, OptionalInt> input) {
        Map<String, Integer> settled = new HashMap<>();
        blueprint.repartitionTopics().forEach((name, topic) -> {
            if (!repartition.containsKey(name)) {
                largestWriterInput(topic, input).ifPresent(count -> settled.put(name, count));
            }
        });
        repartition.putAll(settled);
        return !settled.isEmpty();
    }

    /** Returns the partition count of an existing topic or a resolved repartition topic. */
    int of(TopicRef topic) {
        Integer expected = topic.internal() ? repartition.get(topic.name()) : null;
        if (expected != null) {
            return expected;
        }
        return topics.partitionCount(topic.resolve(applicationId))
                .orElseThrow(() -> new TopologyException("topic " + topic.resolve(applicationId) + " does not exist"));
    }

    /** Returns a sub-topology's task count, which is the partition count of its largest input. */
    int taskCount(SubTopology part) {
        return largestInput(part).orElse(0);
    }

    private OptionalInt largestWriterInput(RepartitionTopic topic, Function<SubTopology, OptionalInt> largestInput) {
        OptionalInt largest = OptionalInt.empty();
        for (SubTopology part : blueprint.subTopologies()) {
            if (part.nodes().stream().anyMatch(node -> writes(node, topic.topic()))) {
                OptionalInt input = largestInput.apply(part);
                if (input.isEmpty()) {
                    return OptionalInt.empty();
                }
                largest = OptionalInt.of(Math.max(largest.orElse(0), input.getAsInt()));
            }
        }
        return largest;
    }

    private static boolean writes(TopologyNode node, TopicRef topic) {
        return node instanceof SinkNode sink
                && sink.target() instanceof SinkNode.FixedTopic fixed
                && fixed.topic().equals(topic);
    }

    /** Returns the largest partition count of a sub-topology's inputs; empty if any count is still unknown. */
    private OptionalInt largestInput(SubTopology part) {
        return inputs(part).allMatch(this::isSettled) ? OptionalInt.of(largest(part)) : OptionalInt.empty();
    }

    /** Returns the largest known partition count of a sub-topology's inputs; empty if none is known yet. */
    private OptionalInt largestSettledInput(SubTopology part) {
        return inputs(part).anyMatch(this::isSettled) ? OptionalInt.of(largest(part)) : OptionalInt.empty();
    }

    private int largest(SubTopology part) {
        return inputs(part).filter(this::isSettled).mapToInt(this::of).max().orElse(0);
    }

    private Stream<TopicRef> inputs(SubTopology part) {
        return SourceTopics.sources(part).stream().flatMap(source -> SourceTopics.of(source, topics).stream());
    }

    private boolean isSettled(TopicRef topic) {
        return !topic.internal() || repartition.containsKey(topic.name());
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
        int count = fixed.isEmpty()
                ? group.stream()
                        .mapToInt(name -> repartition.getOrDefault(name, 1))
                        .max()
                        .orElse(1)
                : fixed.values().iterator().next();
        group.stream().filter(blueprint.repartitionTopics()::containsKey).forEach(name -> repartition.put(name, count));
    }
}
