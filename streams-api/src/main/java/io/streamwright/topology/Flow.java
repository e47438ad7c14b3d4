package io.streamwright.topology;

import com.google.common.collect.ImmutableSet;
import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.Multimaps;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import com.google.common.graph.Traverser;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/** Where the records of a topology's nodes go, also through repartition topics. Nodes are given by name. Immutable. */
public final class Flow {
    private final SetMultimap<String, String> children = LinkedHashMultimap.create();
    private final SetMultimap<String, String> parents = LinkedHashMultimap.create();

    public Flow(Blueprint topology) {
        this(topology, TopicRef::internal);
    }

    /** Returns the flow that also passes the user's topics which the application writes and reads again. */
    public static Flow throughAllTopics(Blueprint topology) {
        return new Flow(topology, _ -> true);
    }

    private Flow(Blueprint topology, Predicate<TopicRef> isPassed) {
        SetMultimap<TopicRef, String> writers = LinkedHashMultimap.create();
        topology.sinks()
                .forEach(sink -> sink.topic().filter(isPassed).ifPresent(topic -> writers.put(topic, sink.name())));
        for (SubTopology part : topology.subTopologies()) {
            part.nodes().forEach(node -> parents.putAll(node.name(), node.parents()));
            part.sources()
                    .forEach(source ->
                            source.topics().forEach(topic -> parents.putAll(source.name(), writers.get(topic))));
        }
        Multimaps.invertFrom(parents, children);
    }

    /** Takes the nodes that forward to each node. */
    public Flow(Map<String, List<String>> parentsByNode) {
        parentsByNode.forEach(parents::putAll);
        Multimaps.invertFrom(parents, children);
    }

    /** Returns a node, and all that its records reach. */
    public Set<String> from(String node) {
        return reached(Set.of(node), children::get);
    }

    /** Returns a node, and those that its records reach through certain others alone. */
    public Set<String> from(String node, Predicate<String> through) {
        return reached(Set.of(node), next -> next.equals(node) || through.test(next) ? children.get(next) : Set.of());
    }

    /** Returns some nodes, and all whose records reach them. */
    public Set<String> to(Set<String> nodes) {
        return reached(nodes, parents::get);
    }

    /** Returns the nodes that input reaches without being forwarded by a certain one. */
    public Set<String> around(String node) {
        return reached(
                Sets.difference(children.keySet(), parents.keySet()),
                next -> next.equals(node) ? Set.of() : children.get(next));
    }

    private static Set<String> reached(Set<String> starts, Function<String, Set<String>> next) {
        return ImmutableSet.copyOf(Traverser.<String>forGraph(next::apply).breadthFirst(starts));
    }
}
