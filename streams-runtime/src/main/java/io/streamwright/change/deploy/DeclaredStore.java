package io.streamwright.change.deploy;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.Iterables;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Streams;
import com.google.common.graph.Traverser;
import io.streamwright.assign.TaskLayout;
import io.streamwright.control.GeneratedNames;
import io.streamwright.control.Notes;
import io.streamwright.control.Partitioning;
import io.streamwright.control.RecordedSerdes;
import io.streamwright.control.StateDescription;
import io.streamwright.state.spec.SpecifiedStoreBuilder;
import io.streamwright.state.spec.StoreLocation;
import io.streamwright.state.spec.StoreSpec;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.SinkNode;
import io.streamwright.topology.StoreContent;
import io.streamwright.topology.StoreNode;
import io.streamwright.topology.StoreRole;
import io.streamwright.topology.SubTopology;
import io.streamwright.topology.TopicRef;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * A store of the topology that is about to run, described for comparison with the stores of earlier runs.
 *
 * @param topic the changelog or source topic from which the store is restored; empty if logging is disabled
 * @param inputs the partition count of each topic that the store's tasks read
 * @param sources the source topics whose records reach the store's tasks, directly or through repartition topics
 * @param outputs the topics without generated names that the results of the store's operators reach
 */
record DeclaredStore(
        StoreSpec<?> spec,
        StoreRole role,
        StoreContent content,
        String topic,
        Map<String, Integer> inputs,
        Set<String> sources,
        Set<String> outputs,
        Partitioning partitioning) {

    /**
     * Returns, by name, the topology's stores whose content survives a restart, on disk or in a changelog. Global
     * stores are omitted, because they depend only on their topics.
     */
    static SortedMap<String, DeclaredStore> allOf(
            Blueprint topology, TaskLayout layout, KeyPaths paths, String applicationId) {
        SortedMap<String, DeclaredStore> stores = new TreeMap<>();
        var outputs = new StoreOutputs(topology, layout, applicationId);
        SetMultimap<Integer, String> allSources = sourcesByPart(topology, layout, applicationId);
        for (SubTopology part : Iterables.filter(
                topology.subTopologies(), part -> !part.stores().isEmpty())) {
            Map<String, Integer> inputs = layout.inputPartitions(other -> other.id() == part.id());
            Set<String> sources = Set.copyOf(allSources.get(part.id()));
            for (String name : part.stores()) {
                StoreNode node = Objects.requireNonNull(topology.stores().get(name));
                String topic = node.changelog()
                        .map(changelog -> changelog.resolve(applicationId))
                        .orElse("");
                // Other builders are refused when their task opens.
                if (node.builder() instanceof SpecifiedStoreBuilder<?> builder
                        && !(topic.isEmpty()
                                && builder.spec().location().equals(Optional.of(StoreLocation.IN_MEMORY)))) {
                    stores.put(
                            name,
                            new DeclaredStore(
                                    builder.spec(),
                                    node.role(),
                                    node.content(),
                                    topic,
                                    inputs,
                                    sources,
                                    outputs.of(node),
                                    paths.ofStore(name)));
                }
            }
        }
        return stores;
    }

    /** Returns the source topics that reach each sub-topology, by its id. It follows each of them once. */
    private static SetMultimap<Integer, String> sourcesByPart(
            Blueprint topology, TaskLayout layout, String applicationId) {
        SetMultimap<String, Integer> readers = HashMultimap.create();
        layout.tasks()
                .forEach(task -> task.inputs()
                        .keySet()
                        .forEach(input ->
                                readers.put(input.topic(), task.subTopology().id())));
        SetMultimap<Integer, Integer> successors = HashMultimap.create();
        for (SubTopology part : topology.subTopologies()) {
            part.outputs().stream()
                    .filter(TopicRef::internal)
                    .forEach(topic -> successors.putAll(part.id(), readers.get(topic.resolve(applicationId))));
        }
        layout.internalTopics().forEach(topic -> readers.removeAll(topic.name()));
        SetMultimap<Integer, String> sources = HashMultimap.create();
        readers.asMap()
                .forEach((topic, parts) -> Traverser.<Integer>forGraph(successors::get)
                        .breadthFirst(parts)
                        .forEach(part -> sources.put(part, topic)));
        return sources;
    }

    StateDescription toRecord(String topicId, String deploymentTopicId) {
        return new StateDescription(
                role.shape(),
                topic,
                topicId,
                deploymentTopicId,
                inputs,
                sources,
                outputs,
                RecordedSerdes.UNKNOWN,
                Optional.of(partitioning),
                Map.of(),
                content.emitsOnClose(),
                Notes.NONE,
                false);
    }

    /** Finds the topics that the results of a store's operators reach. They tell unnamed operators of one kind apart. */
    private static final class StoreOutputs {

        private final SetMultimap<String, String> successors = HashMultimap.create();
        private final SetMultimap<String, String> topicsByNode = HashMultimap.create();

        StoreOutputs(Blueprint topology, TaskLayout layout, String applicationId) {

            SetMultimap<String, String> readers = HashMultimap.create();
            layout.tasks()
                    .forEach(task -> task.inputs().forEach((input, source) -> readers.put(input.topic(), source)));
            for (SubTopology part : topology.subTopologies()) {
                part.nodes().forEach(node -> node.parents().forEach(parent -> successors.put(parent, node.name())));
            }
            for (SinkNode sink : topology.sinks()) {
                sink.topic().ifPresent(topic -> topicsByNode.put(sink.name(), topic.resolve(applicationId)));
            }
            topicsByNode.forEach((node, topic) -> successors.putAll(node, readers.get(topic)));
        }

        /** Leaves out topics with generated names, which change together with those of the stores. */
        Set<String> of(StoreNode store) {
            return Streams.stream(Traverser.<String>forGraph(successors::get).breadthFirst(store.processors()))
                    .flatMap(node -> topicsByNode.get(node).stream())
                    .filter(topic -> !GeneratedNames.isGenerated(topic))
                    .collect(Collectors.toSet());
        }
    }
}
