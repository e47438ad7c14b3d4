package io.streamwright.assign;

import static java.util.Objects.requireNonNull;

import io.streamwright.errors.MisconfiguredInternalTopicException;
import io.streamwright.errors.MissingSourceTopicException;
import io.streamwright.errors.TopologyException;
import io.streamwright.log.TopicSpec;
import io.streamwright.processor.TaskId;
import io.streamwright.settings.Strictness;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.SourceNode;
import io.streamwright.topology.StoreNode;
import io.streamwright.topology.SubTopology;
import io.streamwright.topology.TopicRef;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.kafka.common.TopicPartition;

/**
 * Derives an application's tasks and internal topics from its topology and the partition counts of existing topics.
 * Missing source topics and conflicting partition counts are reported before any record is read.
 */
public final class LayoutResolver {
    private static final String HOW_TO_CREATE =
            "Logs.open(address, Map.of()).topics().create(new TopicSpec(name, partitions, Map.of()))";

    private final Blueprint blueprint;
    private final String applicationId;
    private final TopicCatalog topics;
    private final PartitionCounts counts;
    private final InternalTopicSettings settings;

    private LayoutResolver(
            Blueprint blueprint, String applicationId, TopicCatalog topics, InternalTopicSettings settings) {
        this.blueprint = blueprint;
        this.applicationId = applicationId;
        this.topics = topics;
        this.counts = new PartitionCounts(blueprint, applicationId, topics);
        this.settings = settings;
    }

    /**
     * Computes the tasks and internal topics of an application in the test driver, where patterns may overlap.
     *
     * @throws MissingSourceTopicException listing all source topics that do not exist
     * @throws MisconfiguredInternalTopicException if an internal topic exists with a different partition count
     * @throws TopologyException if partition counts conflict
     */
    public static TaskLayout resolve(
            Blueprint blueprint, String applicationId, TopicCatalog topics, InternalTopicSettings settings) {
        return new LayoutResolver(blueprint, applicationId, topics, settings).resolve(Strictness.STRICT);
    }

    /**
     * Also refuses a topic that matches two source patterns. Unless strict, a pattern may match no topic yet, provided that no
     * internal topic takes its size from it.
     */
    public static TaskLayout resolve(
            Blueprint blueprint,
            String applicationId,
            TopicCatalog topics,
            InternalTopicSettings settings,
            Strictness strictness) {
        SourceTopics.requireDisjointPatterns(blueprint.subTopologies(), topics);
        return new LayoutResolver(blueprint, applicationId, topics, settings).resolve(strictness);
    }

    private TaskLayout resolve(Strictness strictness) {
        requireSources(strictness);
        counts.resolve();
        Map<String, TopicSpec> internal = new LinkedHashMap<>();
        List<TaskSpec> tasks = new ArrayList<>();
        blueprint.repartitionTopics().values().forEach(topic -> {
            String name = topic.topic().resolve(applicationId);
            internal.put(name, new TopicSpec(name, counts.of(topic.topic()), settings.repartition()));
        });
        for (SubTopology part : blueprint.subTopologies()) {
            int partitions = counts.taskCount(part);
            for (int partition = 0; partition < partitions; partition++) {
                tasks.add(new TaskSpec(new TaskId(part.id(), partition), part, inputs(part, partition)));
            }
            part.stores().forEach(store -> changelog(store, partitions, internal));
        }
        TaskLayout layout = new TaskLayout(List.copyOf(internal.values()), tasks, globalInputs(), counts.sizedBy());
        internal.values().forEach(topic -> requireFitting(topic, layout));
        return layout;
    }

    private void requireSources(Strictness strictness) {
        TreeSet<String> missing = new TreeSet<>();
        Set<String> patterns = new HashSet<>();
        boolean lacksSizes = false;
        boolean lacksGlobalTopic = false;
        List<SubTopology> parts = new ArrayList<>(blueprint.subTopologies());
        parts.addAll(blueprint.globals());
        for (SubTopology part : parts) {
            for (SourceNode source : part.sources()) {
                List<TopicRef> read = SourceTopics.of(source, topics);
                if (read.isEmpty()) {
                    String unmatched = "(any topic matching " + source.pattern().orElseThrow() + ")";
                    missing.add(unmatched);
                    patterns.add(unmatched);
                    lacksSizes |= sizesInternalTopics(part) && !hasTopics(part);
                }
                for (TopicRef topic : read) {
                    if (!topic.internal() && topics.partitionCount(topic.name()).isEmpty()) {
                        missing.add(topic.name());
                        lacksGlobalTopic |= blueprint.globals().contains(part);
                    }
                }
            }
        }
        if (!missing.isEmpty()) {
            String problem = "application " + applicationId
                    + " reads topics that do not exist: " + String.join(", ", missing)
                    + "; correct the names in the topology or create them first, each with " + HOW_TO_CREATE;
            if (lacksGlobalTopic) {
                throw new MissingGlobalTopicException(problem);
            }
            if (strictness == Strictness.STRICT || !patterns.equals(missing)) {
                throw new MissingSourceTopicException(problem);
            }
            if (lacksSizes) {
                throw new UnmatchedPatternException(problem);
            }
            strictness.reject(new MissingSourceTopicException(problem));
        }
    }

    private boolean sizesInternalTopics(SubTopology part) {
        return part.stores().stream()
                        .map(blueprint.stores()::get)
                        .anyMatch(store -> store.changelog().isPresent())
                || part.outputs().stream().anyMatch(TopicRef::internal);
    }

    private boolean hasTopics(SubTopology part) {
        return part.sources().stream()
                .anyMatch(source -> !SourceTopics.of(source, topics).isEmpty());
    }

    private Map<TopicPartition, String> globalInputs() {
        Map<TopicPartition, String> inputs = new LinkedHashMap<>();
        for (SubTopology part : blueprint.globals()) {
            String store = part.stores().iterator().next();
            for (SourceNode source : part.sources()) {
                for (TopicRef topic : source.topics()) {
                    for (int partition = 0; partition < counts.of(topic); partition++) {
                        inputs.put(new TopicPartition(topic.resolve(applicationId), partition), store);
                    }
                }
            }
        }
        return inputs;
    }

    private Map<TopicPartition, String> inputs(SubTopology part, int partition) {
        Map<TopicPartition, String> inputs = new LinkedHashMap<>();
        for (SourceNode source : part.sources()) {
            for (TopicRef topic : SourceTopics.of(source, topics)) {
                if (partition < counts.of(topic)) {
                    inputs.put(new TopicPartition(topic.resolve(applicationId), partition), source.name());
                }
            }
        }
        return inputs;
    }

    private void changelog(String store, int partitions, Map<String, TopicSpec> internal) {
        StoreNode node = requireNonNull(blueprint.stores().get(store));
        node.changelog()
                .filter(TopicRef::internal)
                .filter(_ -> node.sourceAsChangelog().isEmpty())
                .ifPresent(ref -> {
                    String name = ref.resolve(applicationId);
                    internal.put(name, new TopicSpec(name, partitions, settings.changelog(node.builder())));
                });
    }

    private void requireFitting(TopicSpec wanted, TaskLayout layout) {
        topics.partitionCount(wanted.name()).ifPresent(existing -> {
            if (existing != wanted.partitions()) {
                throw new MisconfiguredInternalTopicException(
                        "internal topic " + wanted.name() + " exists with " + existing
                                + " partitions, but the topology needs " + wanted.partitions()
                                + " for its inputs " + layout.inputPartitions(_ -> true) + ". "
                                + remedy(wanted.name(), existing)
                                + ". Only if the topic was already orphaned at a rescale, delete it or choose another name");
            }
        });
    }

    private String remedy(String topic, int existing) {
        boolean isRepartition = blueprint.repartitionTopics().values().stream()
                .anyMatch(repartition ->
                        repartition.topic().resolve(applicationId).equals(topic));
        return isRepartition
                ? "To keep it, write it with repartition(Repartitioned.as(name).withNumberOfPartitions(" + existing
                        + ")) under its present name. Otherwise stop all instances and run the command rescale, reset the application, or use a new application.id"
                : PartitionChanges.REMEDY;
    }

    /** The layout has to wait for a source pattern to match, because internal topics take their size from it. */
    public static final class UnmatchedPatternException extends MissingSourceTopicException {
        private static final long serialVersionUID = 1L;

        private UnmatchedPatternException(String message) {
            super(message);
        }
    }

    /** The topic of a global store is missing, and perhaps others too. */
    public static final class MissingGlobalTopicException extends MissingSourceTopicException {
        private static final long serialVersionUID = 1L;

        private MissingGlobalTopicException(String message) {
            super(message);
        }
    }
}
