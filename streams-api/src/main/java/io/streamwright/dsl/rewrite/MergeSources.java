package io.streamwright.dsl.rewrite;

import io.streamwright.dsl.plan.Plan;
import io.streamwright.dsl.plan.PlanNode;
import io.streamwright.dsl.plan.StreamSource;
import io.streamwright.errors.TopologyException;
import io.streamwright.topology.CallSite;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Makes streams that read the same topics share one source. Used for one rewrite, on one thread. */
final class MergeSources {
    private final Map<String, StreamSource> byTopic = new HashMap<>();
    private final Map<List<Object>, StreamSource> byPattern = new HashMap<>();
    private final Map<Integer, Integer> replacements = new HashMap<>();

    private final Function<PlanNode, Optional<CallSite>> callSites;

    private MergeSources(Function<PlanNode, Optional<CallSite>> callSites) {
        this.callSites = callSites;
    }

    /**
     * Returns a copy of the logical plan in which streams that read the same topics or pattern share one source node.
     *
     * @param callSites finds the location in user code that created a node, for error messages
     */
    static Plan in(Plan plan, Function<PlanNode, Optional<CallSite>> callSites) {
        return new MergeSources(callSites).merge(plan);
    }

    private Plan merge(Plan plan) {
        for (PlanNode node : plan.nodes()) {
            if (node instanceof StreamSource source) {
                StreamSource first = firstFor(source);
                if (first != null) {
                    checkSameReset(first, source);
                    checkSameLoading(first, source);
                    replacements.put(source.id(), first.id());
                }
            }
        }
        List<PlanNode> result = new ArrayList<>();
        for (PlanNode node : plan.nodes()) {
            if (!replacements.containsKey(node.id())) {
                result.add(redirected(node));
            }
        }
        return Plan.of(result);
    }

    private PlanNode redirected(PlanNode node) {
        if (node.parents().stream().noneMatch(replacements::containsKey)) {
            return node;
        }
        return node.withParents(node.parents().stream()
                .map(parent -> replacements.getOrDefault(parent, parent))
                .distinct()
                .toList());
    }

    /** Returns an earlier source with the same topics or pattern, or null. */
    private @Nullable StreamSource firstFor(StreamSource source) {
        if (source.pattern().isPresent()) {
            List<Object> identity = List.of(
                    source.pattern().get().pattern(), source.pattern().get().flags());
            return byPattern.putIfAbsent(identity, source);
        }
        StreamSource first = null;
        for (String topic : source.topics()) {
            StreamSource other = byTopic.putIfAbsent(topic, source);
            if (other != null) {
                checkSameTopics(topic, other, source);
                first = other;
            }
        }
        return first;
    }

    private void checkSameTopics(String topic, StreamSource first, StreamSource second) {
        Set<String> topics = new HashSet<>(first.topics());
        if (!topics.equals(new HashSet<>(second.topics()))) {
            throw new TopologyException("topic " + topic + " is read by source " + first.name() + " of "
                    + first.topics() + " and by source " + second.name() + " of " + second.topics()
                    + ": sources that share a topic must name the same topics"
                    + CallSite.ofConflict(callSites.apply(first), callSites.apply(second)));
        }
    }

    private void checkSameLoading(StreamSource first, StreamSource second) {
        if (first.consumption().loadFirst() != second.consumption().loadFirst()) {
            throw new TopologyException("sources " + first.name() + " and " + second.name()
                    + " read the same topics, but only one has Consumed.withLoadFirst(): use it for both or neither"
                    + CallSite.ofConflict(callSites.apply(first), callSites.apply(second)));
        }
    }

    private void checkSameReset(StreamSource first, StreamSource second) {
        if (!Objects.equals(
                first.consumption().offsetReset(), second.consumption().offsetReset())) {
            throw new TopologyException("sources " + first.name() + " and " + second.name()
                    + " read the same topics with different offset resets, "
                    + first.consumption().offsetReset() + " and "
                    + second.consumption().offsetReset() + ": use the same for both"
                    + CallSite.ofConflict(callSites.apply(first), callSites.apply(second)));
        }
    }
}
