package io.streamwright.change.deploy;

import io.streamwright.StreamsConfig;
import io.streamwright.assign.TaskLayout;
import io.streamwright.change.input.InputReaders;
import io.streamwright.control.Deployment;
import io.streamwright.control.OperatorGraph;
import io.streamwright.control.RecordedTopics;
import io.streamwright.log.client.OutputPartitioner;
import io.streamwright.topology.Blueprint;
import java.util.SortedMap;

/** The topology that is starting, and what follows from it and its settings. Immutable. */
record Declaration(
        StreamsConfig config,
        Blueprint topology,
        TaskLayout layout,
        WindowPlacements placements,
        KeyPaths paths,
        RecordedTopics topics,
        SortedMap<String, DeclaredStore> stores,
        OperatorGraph graph,
        InputReaders readers,
        AcceptedChanges accepted) {

    static Declaration of(Blueprint topology, TaskLayout layout, StreamsConfig config) {
        String id = config.applicationId();
        RecordedTopics topics = RecordedTopics.of(topology, layout, config);
        boolean hasPartitionerClass = OutputPartitioner.isCustom(config);
        var placements = new WindowPlacements(topology, layout, id, hasPartitionerClass);
        var paths = new KeyPaths(topology, layout, placements, id, hasPartitionerClass);
        return new Declaration(
                config,
                topology,
                layout,
                placements,
                paths,
                topics,
                DeclaredStore.allOf(topology, layout, paths, id),
                OperatorGraph.of(topology, config),
                InputReaders.of(topology, layout, id),
                AcceptedChanges.of(config));
    }

    String applicationId() {
        return config.applicationId();
    }

    /** Returns whether {@code partitioner.class} could send keys away from the rows that were written without it. */
    boolean mustKeepHash(Deployment recorded) {
        return !accepted.entries().contains("partitioner.class")
                && recorded.topics().map(RecordedTopics::ignoresPartitioner).orElse(true)
                && recorded.descriptions().values().stream().anyMatch(store -> !store.isOrphaned())
                && layout.inputPartitions(part -> !part.stores().isEmpty()).keySet().stream()
                        .anyMatch(input -> topics.internal().containsKey(input) || topics.mayWrite(input));
    }
}
