package io.streamwright.task;

import io.streamwright.store.TaskStore;
import io.streamwright.topology.SubTopology;
import io.streamwright.topology.TopologyNode;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides whether a task skips whole records. If that would harm one of its stores, it skips only the failing steps. */
record SkipScope(TaskDefinition definition, TaskSettings settings) {
    private static final Logger LOG = LoggerFactory.getLogger(SkipScope.class);

    boolean isWholeRecord() {
        return settings.skipsWholeRecords() && obstacles().findAny().isEmpty();
    }

    void warnIfNarrowed() {
        if (settings.skipsWholeRecords()) {
            obstacles()
                    .forEach(obstacle -> LOG.warn(
                            "the task of {} skips only failing steps, in spite of errors.skip.scope=record: {}",
                            definition.inputs().keySet(),
                            obstacle));
        }
    }

    private Stream<String> obstacles() {
        return Stream.concat(
                definition.stores().stream()
                        .filter(store -> TaskStore.isUserDefined(store.builder())
                                && store.changelog().isEmpty())
                        .map(store ->
                                "store " + store.name() + " is user-defined and has no changelog, so a rewind could"
                                        + " lose its rows. Enable its logging, or use a built-in store"),
                definition.restoredThrough().entrySet().stream()
                        .filter(keeper -> hasOtherSteps(keeper.getValue()))
                        .map(keeper -> "store " + keeper.getKey()
                                + " is restored from its source topic, which would bring"
                                + " skipped records back. To give it a changelog, pass that setting to StreamsBuilder.build"
                                + " or replace addReadOnlyStateStore with addStateStore, and reset the application"));
    }

    /** A restore runs only the nodes that feed a store, so it could not find the records that failed in another node. */
    private boolean hasOtherSteps(String keeper) {
        SubTopology part = definition.subTopology();
        List<String> feeding =
                part.keeping(keeper).nodes().stream().map(TopologyNode::name).toList();
        return part.nodes().stream()
                .anyMatch(node -> !feeding.contains(node.name())
                        && node.parents().stream().anyMatch(feeding::contains));
    }
}
