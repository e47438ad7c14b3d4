package io.streamwright.task.time;

import com.google.common.math.LongMath;
import io.streamwright.task.input.SavedTimes;
import io.streamwright.task.time.OperatorClocks.Node;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Derives from a task's inputs how far event time has advanced at its {@linkplain OperatorClocks#entries entry nodes},
 * even if those got no record. Behind a repartition, that is the time that a node would have with one partition, as far
 * as the watermarks allow.
 *
 * <p>A watermark also reflects records that never reach the node, because a filter, branch or join drops them. Those
 * must not close its windows. So the floor stays at or below the newest record that has reached the node in any task, and
 * trails the watermark by the node's <em>lag</em>: the distance of that record from the newest one that those tasks read.
 *
 * <p>Confined to the task's thread.
 */
final class InputFloors {
    private final TimeFlow flow;
    private final InputTimes inputs;
    private final OperatorClocks clocks;
    private final Function<Set<String>, int[]> inputsOf;
    private final Map<Node, Long> appliedMs = new HashMap<>();

    private UpstreamSample sample = UpstreamSample.NONE;
    private UpstreamSample applied = UpstreamSample.NONE;
    private boolean canAdvance;

    /**
     * Creates the floors of one task.
     *
     * @param inputsOf returns the indexes of the input partitions that the named source nodes read
     */
    InputFloors(TimeFlow flow, InputTimes inputs, OperatorClocks clocks, Function<Set<String>, int[]> inputsOf) {
        this.flow = flow;
        this.inputs = inputs;
        this.clocks = clocks;
        this.inputsOf = inputsOf;
    }

    void update(UpstreamSample latest) {
        sample = latest;
        canAdvance = clocks.entries().stream().anyMatch(this::canRise)
                || awaitedTopics().anyMatch(this::hasNewCommits);
    }

    private boolean canRise(Node node) {
        return hasLag(node) && floorMs(node) > appliedMs.getOrDefault(node, SavedTimes.NONE);
    }

    private boolean hasNewCommits(String topic) {
        return sample.readersOf(topic).offsetSum() > applied.readersOf(topic).offsetSum();
    }

    /** Returns whether other tasks have committed records that the floors must follow, even without a new watermark. */
    boolean canAdvance() {
        return canAdvance;
    }

    /** Passes the floors to the nodes. Call it after the inputs have advanced. */
    void advance() {
        clocks.entries().forEach(node -> appliedMs.put(node, floorMs(node)));
        appliedMs.forEach(Node::setEntryFloor);
        applied = sample;
        canAdvance = false;
    }

    private long floorMs(Node node) {
        int[] own = inputsOf.apply(flow.upstreamSources(node.name()));
        if (own.length == 0 || !hasLag(node) || !Arrays.stream(own).allMatch(inputs::hasWatermark)) {
            return inputs.floorMs(own);
        }
        long receivedMs = receivedMs(node, inputs.topic(own[0]));
        if (receivedMs == SavedTimes.NONE) {
            return SavedTimes.NONE;
        }
        int[] scope = inputsOf.apply(flow.clockScope(node.name()));
        return Arrays.stream(scope)
                .filter(inputs::hasWatermark)
                .mapToLong(input -> floorMs(inputs.floorMs(input, scope), inputs.topic(input), receivedMs))
                .reduce(SavedTimes.NONE, Math::max);
    }

    private long floorMs(long watermarkMs, String topic, long receivedMs) {
        long lagMs = Math.max(0, sample.readersOf(topic).partitionTimeMs() - receivedMs);
        // A watermark passes the topic's newest record if the writers' windows have closed without a result.
        long beyondRecordsMs = Math.max(0, watermarkMs - sample.writersOf(topic).maxTimestamp());
        return Math.min(watermarkMs - lagMs, LongMath.saturatedAdd(receivedMs, beyondRecordsMs));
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
    private long receivedMs(Node node, String inputTopic) {
        return flow.outputTopics().stream()
                .filter(topic -> flow.sinksOf(topic).contains(node.name()))
                .mapToLong(topic -> sample.writersOf(topic).maxTimestamp())
                .findAny()
                .orElseGet(() -> sample.readersOf(inputTopic).times().get(receivedKey(node)));
    }

    /** Adds the highest timestamp that each operator has received to this task's offset metadata, for the other tasks. */
    void save(SavedTimes saved) {
        for (Node node : clocks.entries()) {
            if (hasLag(node) && node.observedMs() != SavedTimes.NONE) {
                saved.put(receivedKey(node), node.observedMs());
            }
        }
        awaitedTopics()
                .forEach(topic ->
                        saved.put(appliedKey(topic), applied.readersOf(topic).offsetSum()));
    }

    /**
     * Returns the input topics whose other readers can release results of this task that downstream tasks wait for. Until
     * the task has applied their commits, it must not count as idle.
     */
    private Stream<String> awaitedTopics() {
        if (flow.outputTopics().isEmpty() || !clocks.holdsResults()) {
            return Stream.empty();
        }
        return clocks.entries().stream()
                .filter(this::hasLag)
                .flatMapToInt(node -> Arrays.stream(inputsOf.apply(flow.clockScope(node.name()))))
                .distinct()
                .filter(inputs::hasWatermark)
                .mapToObj(inputs::topic);
    }

    /** Returns whether a task that committed {@code saved} had applied a state of a topic's readers, or need not. */
    static boolean hasApplied(SavedTimes saved, String topic, ReaderState readers) {
        return saved.get(appliedKey(topic), Long.MAX_VALUE) >= readers.offsetSum();
    }

    private static String appliedKey(String topic) {
        return "readers/" + topic;
    }

    private static String receivedKey(Node node) {
        return "received/" + node.name();
    }
}
