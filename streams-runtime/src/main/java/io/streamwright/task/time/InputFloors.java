package io.streamwright.task.time;

import io.streamwright.task.input.SavedTimes;
import io.streamwright.task.time.OperatorClocks.Node;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * Derives from a task's inputs how far event time has advanced at its {@linkplain OperatorClocks#entries entry nodes},
 * even if those got no record. Behind a repartition, that is the time that a node would have with one partition, as far
 * as the watermarks allow.
 *
 * <p>A watermark also reflects records that never reach the node, because a filter, branch or join drops them. Those
 * must not close its windows, so the node's <em>lag</em> is subtracted: the distance from the newest record of the topic
 * to the newest one that has reached the node in any task.
 *
 * <p>Confined to the task's thread.
 */
final class InputFloors {
    private final int subTopology;
    private final TimeFlow flow;
    private final InputTimes inputs;
    private final OperatorClocks clocks;
    private final Function<Set<String>, int[]> inputsOf;
    private final Map<Node, Long> appliedMs = new HashMap<>();

    private UpstreamSample sample = UpstreamSample.NONE;
    private boolean canAdvance;

    /**
     * Creates the floors of one task.
     *
     * @param inputsOf returns the indexes of the input partitions that the named source nodes read
     */
    InputFloors(
            int subTopology,
            TimeFlow flow,
            InputTimes inputs,
            OperatorClocks clocks,
            Function<Set<String>, int[]> inputsOf) {
        this.subTopology = subTopology;
        this.flow = flow;
        this.inputs = inputs;
        this.clocks = clocks;
        this.inputsOf = inputsOf;
    }

    void update(UpstreamSample latest) {
        sample = latest;
        canAdvance = clocks.entries().stream()
                .anyMatch(node -> hasLag(node) && floorMs(node) > appliedMs.getOrDefault(node, SavedTimes.NONE));
    }

    /** Returns whether a floor can rise without a new watermark, because other tasks have caught up. */
    boolean canAdvance() {
        return canAdvance;
    }

    /** Passes the floors to the nodes. Call it after the inputs have advanced. */
    void advance() {
        clocks.entries().forEach(node -> appliedMs.put(node, floorMs(node)));
        appliedMs.forEach(Node::setEntryFloor);
        canAdvance = false;
    }

    private long floorMs(Node node) {
        int[] own = inputsOf.apply(flow.upstreamSources(node.name()));
        if (!hasLag(node) || !Arrays.stream(own).allMatch(inputs::hasWatermark)) {
            return inputs.floorMs(own);
        }
        long receivedMs = receivedMs(node);
        if (receivedMs == SavedTimes.NONE) {
            return SavedTimes.NONE;
        }
        int[] scope = inputsOf.apply(flow.clockScope(node.name()));
        return Arrays.stream(scope)
                .filter(inputs::hasWatermark)
                .mapToLong(input -> inputs.floorMs(input, scope)
                        - Math.max(0, sample.maxTimestamp(inputs.topic(input)) - receivedMs))
                .reduce(SavedTimes.NONE, Math::max);
    }

    /**
     * Returns whether a node may not get the newest record of each input. With idle advance that is ignored, so that
     * windows also close while no record passes a filter.
     */
    private boolean hasLag(Node node) {
        return inputs.hasWatermarks()
                && !inputs.advancesWhenIdle()
                && (!node.hasOnlySourcesAsParents()
                        || flow.clockScope(node.name()).size() > 1);
    }

    /** Uses the committed time even of this task, because a newer one than the sample's would understate the lag. */
    private long receivedMs(Node node) {
        return flow.outputTopics().stream()
                .filter(topic -> flow.sinksOf(topic).contains(node.name()))
                .mapToLong(sample::maxTimestamp)
                .findAny()
                .orElseGet(() -> sample.committedTimes(subTopology).get(receivedKey(node)));
    }

    /** Adds the highest timestamp that each operator has received to this task's offset metadata, for the other tasks. */
    void save(SavedTimes saved) {
        for (Node node : clocks.entries()) {
            if (hasLag(node) && node.observedMs() != SavedTimes.NONE) {
                saved.put(receivedKey(node), node.observedMs());
            }
        }
    }

    private static String receivedKey(Node node) {
        return "received/" + node.name();
    }
}
