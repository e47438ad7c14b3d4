package io.streamwright.runtime.deployment;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Streams;
import com.google.common.graph.Traverser;
import io.streamwright.assign.TaskLayout;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.SinkNode;
import io.streamwright.topology.StoreNode;
import io.streamwright.topology.SubTopology;
import java.util.Set;
import java.util.stream.Collectors;

/** Finds the topics that the results of a store's operators reach. They tell unnamed operators of one kind apart. */
final class StoreOutputs {

    private final SetMultimap<String, String> successors = HashMultimap.create();
    private final SetMultimap<String, String> topicsByNode = HashMultimap.create();

    StoreOutputs(Blueprint topology, TaskLayout layout, String applicationId) {

        SetMultimap<String, String> readers = HashMultimap.create();
        layout.tasks().forEach(task -> task.inputs().forEach((input, source) -> readers.put(input.topic(), source)));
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
                .filter(topic -> !DeclaredStore.GENERATED_NUMBER.matcher(topic).find())
                .collect(Collectors.toSet());
    }
}
