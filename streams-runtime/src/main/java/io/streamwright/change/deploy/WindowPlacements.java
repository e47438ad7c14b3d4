package io.streamwright.change.deploy;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.SetMultimap;
import io.streamwright.assign.TaskLayout;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.PartitionKeySerializer;
import io.streamwright.topology.ProcessorNode;
import io.streamwright.topology.SinkNode;
import io.streamwright.topology.SourceNode;
import io.streamwright.topology.TableOperator;
import io.streamwright.topology.TopicRef;
import io.streamwright.topology.TopologyNode;
import io.streamwright.topology.WindowSuffix;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Derives the {@link WindowPlacement} of the records at each node of a topology. Immutable.
 *
 * <p><b>Rule: a node's records are placed like its input and like the records that it looks up by key.</b> A windowed aggregation adds a window. So the
 * results of a foreign-key join are placed like its left table, and a store that user code reads has no effect. A change of keys needs no rule, since
 * the DSL repartitions them before any lookup.
 */
final class WindowPlacements {
    private final Blueprint topology;
    private final boolean hasPartitionerClass;
    private final Map<String, Integer> partitionCounts;

    // By the full names of topics.
    private final ListMultimap<String, SinkNode> writers = ArrayListMultimap.create();
    private final Map<String, WindowPlacement> ofTopics = new HashMap<>();

    private final SetMultimap<String, String> topicsOfSources = HashMultimap.create();
    private final Map<String, WindowPlacement> ofNodes = new HashMap<>();

    WindowPlacements(Blueprint topology, TaskLayout layout, String applicationId, boolean hasPartitionerClass) {
        this.topology = topology;
        this.hasPartitionerClass = hasPartitionerClass;
        this.partitionCounts = layout.inputPartitions(_ -> true);
        topology.sinks()
                .forEach(sink -> sink.topic().ifPresent(topic -> writers.put(topic.resolve(applicationId), sink)));
        layout.tasks()
                .forEach(task -> task.inputs().forEach((input, source) -> topicsOfSources.put(source, input.topic())));
        topology.subTopologies().forEach(part -> part.nodes().forEach(node -> ofNodes.put(node.name(), follow(node))));
    }

    /** Returns the placement of an input topic's records, given its full name. */
    WindowPlacement ofTopic(String topic) {
        return ofTopics.getOrDefault(topic, WindowPlacement.UNKNOWN);
    }

    /** Returns the placement of the records that a node gets. */
    WindowPlacement before(TopologyNode node) {
        return behind(node.parents());
    }

    /** Returns the placement of the records that a node looks up by key. */
    WindowPlacement lookedUpBy(TopologyNode node) {
        return behind(topology.keyLookups().get(node.name()));
    }

    private WindowPlacement behind(Collection<String> nodes) {
        return nodes.stream()
                .map(node -> ofNodes.getOrDefault(node, WindowPlacement.UNKNOWN))
                .reduce(WindowPlacement.UNKNOWN, WindowPlacement::with);
    }

    private WindowPlacement follow(TopologyNode node) {
        return switch (node) {
            case SourceNode source -> read(source);
            case ProcessorNode processor -> process(processor);
            case SinkNode _ -> WindowPlacement.UNKNOWN;
        };
    }

    private WindowPlacement read(SourceNode source) {
        // Unlike a repartition, to() leaves the window out of the hash.
        var presumed = WindowPlacement.presumed(
                source.topics().stream().anyMatch(TopicRef::internal)
                        ? 0
                        : WindowSuffix.readBy(source.keyDeserializer()));
        WindowPlacement all = topicsOfSources.containsKey(source.name()) ? WindowPlacement.UNKNOWN : presumed;
        for (String topic : topicsOfSources.get(source.name())) {
            WindowPlacement placement = writers.get(topic).stream()
                    .map(sink -> hashed(sink, topic, source).orElse(presumed))
                    .reduce(WindowPlacement::with)
                    .orElse(presumed);
            ofTopics.put(topic, placement);
            all = all.with(placement);
        }
        return all;
    }

    /** Returns how a sink places the keys that a source reads, if that is known. */
    private Optional<WindowPlacement> hashed(SinkNode sink, String topic, SourceNode source) {
        if (sink.partitioner() != null) {
            return Optional.empty();
        }
        var hash = new WindowPlacement.Hash(sink.topic().orElseThrow().name(), 0);
        var byHash = new WindowPlacement(0, 0, partitionCounts.getOrDefault(topic, 1) > 1 ? Set.of(hash) : Set.of());
        if (sink.keySerializer() instanceof PartitionKeySerializer) {
            // A user's deserializer may read just the key without its window.
            int windowBytes = WindowSuffix.readBy(source.keyDeserializer());
            return windowBytes > 0 ? Optional.of(byHash.withWindow(windowBytes)) : Optional.empty();
        }
        return hasPartitionerClass ? Optional.empty() : Optional.of(byHash);
    }

    private WindowPlacement process(ProcessorNode node) {
        WindowPlacement placement = before(node).with(lookedUpBy(node));
        return Optional.ofNullable(topology.tables().ofNode(node.name()))
                .flatMap(TableOperator::store)
                .map(store -> requireNonNull(topology.stores().get(store)))
                .filter(store -> store.content().windows().isPresent())
                .map(store -> placement.withWindow(store.role().kind().windowBytes()))
                .orElse(placement);
    }
}
