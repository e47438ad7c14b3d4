package io.streamwright.task;

import io.streamwright.store.TaskStore;
import io.streamwright.task.fault.SkipScope;
import io.streamwright.topology.ProcessorNode;
import io.streamwright.topology.SubTopology;
import io.streamwright.topology.TopologyNode;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Narrows the scope of a task's skips where undoing a record would harm one of its stores. */
record SkipLimits(TaskDefinition definition, SkipScope wanted) {
    private static final Logger LOG = LoggerFactory.getLogger(SkipLimits.class);

    SkipScope ofTask() {
        return storesLostInRewinds().isEmpty() ? wanted : SkipScope.STEP;
    }

    void warnIfNarrowed() {
        if (ofTask() != wanted) {
            LOG.warn(
                    "the task of {} skips only failing steps: stores {} are user-defined and have no changelog, so a rewind could"
                            + " lose their rows. Enable their logging, or use built-in stores",
                    definition.inputs().keySet(),
                    storesLostInRewinds());
        }
    }

    private List<String> storesLostInRewinds() {
        return definition.stores().stream()
                .filter(store -> TaskStore.isUserDefined(store.builder())
                        && store.changelog().isEmpty())
                .map(store -> store.name())
                .toList();
    }

    /**
     * Returns whether a skip undoes a record of the source topic from which a processor restores its store. The restore must do the same,
     * but it has no dead letters, and runs only the nodes that feed the store.
     */
    boolean undoesRowsOf(String keeper) {
        return ofTask() == SkipScope.RECORD && !hasOtherSteps(keeper);
    }

    /** Returns whether a task may undo such a record. A table of the DSL has no other effect than its row, which a restore leaves out by its offset. */
    boolean mayUndoRowsOf(String keeper) {
        return undoesRowsOf(keeper)
                || definition.subTopology().nodes().stream()
                        .anyMatch(node -> node instanceof ProcessorNode processor
                                && processor.name().equals(keeper)
                                && processor.work().isBuiltIn());
    }

    private boolean hasOtherSteps(String keeper) {
        SubTopology part = definition.subTopology();
        List<String> feeding =
                part.keeping(keeper).nodes().stream().map(TopologyNode::name).toList();
        return part.nodes().stream()
                .anyMatch(node -> !feeding.contains(node.name())
                        && node.parents().stream().anyMatch(feeding::contains));
    }
}
