package io.streamwright.dsl.plan;

import com.google.common.base.Suppliers;
import com.google.common.collect.ImmutableSetMultimap;
import com.google.common.graph.Traverser;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;

/** The logical plan: an immutable graph of DSL operations. */
public final class Plan {
    private final Map<Integer, PlanNode> nodes;
    private final Supplier<ImmutableSetMultimap<Integer, Integer>> children;

    private Plan(Map<Integer, PlanNode> nodes) {
        this.nodes = Collections.unmodifiableMap(nodes);
        this.children = Suppliers.memoize(this::indexChildren);
    }

    private ImmutableSetMultimap<Integer, Integer> indexChildren() {
        ImmutableSetMultimap.Builder<Integer, Integer> index = ImmutableSetMultimap.builder();
        nodes().forEach(node -> node.parents().forEach(parent -> index.put(parent, node.id())));
        return index.build();
    }

    /**
     * Creates a plan.
     *
     * @throws IllegalArgumentException if two nodes have the same id, or a parent is missing
     */
    public static Plan of(Collection<? extends PlanNode> nodes) {
        Map<Integer, PlanNode> byId = new LinkedHashMap<>();
        nodes.stream().sorted(Comparator.comparingInt(PlanNode::id)).forEach(node -> {
            if (byId.put(node.id(), node) != null) {
                throw new IllegalArgumentException("two nodes of a plan have the id " + node.id());
            }
        });
        for (PlanNode node : byId.values()) {
            if (!byId.keySet().containsAll(node.parents())) {
                throw new IllegalArgumentException("node " + node.name() + " has unknown parents: " + node.parents());
            }
        }
        return new Plan(byId);
    }

    /** Returns all nodes in the order in which they were recorded. */
    public Collection<PlanNode> nodes() {
        return nodes.values();
    }

    /**
     * Returns one node.
     *
     * @throws IllegalArgumentException if there is none
     */
    public PlanNode node(int id) {
        PlanNode node = nodes.get(id);
        if (node == null) {
            throw new IllegalArgumentException("a plan of " + nodes.size() + " nodes has none with id " + id);
        }
        return node;
    }

    /** Returns the nodes to which a node forwards. */
    public List<PlanNode> childrenOf(int id) {
        return children.get().get(id).stream().map(this::node).toList();
    }

    /** Returns the topology names of the nodes that forward to {@code node}. */
    public List<String> parentNames(PlanNode node) {
        return node.parents().stream().map(id -> node(id).name()).toList();
    }

    /** Returns the names of the sources that feed a node within its sub-topology, for co-partitioning. */
    public Set<String> sourceNames(int id) {
        Set<String> names = new HashSet<>();
        for (int reached :
                Traverser.<Integer>forGraph(this::copartitionedParents).breadthFirst(id)) {
            switch (node(reached)) {
                case TableSource source -> names.add(source.sourceName());
                case StreamSource source -> names.add(source.name());
                case Repartition topic -> names.add(topic.name());
                case ForeignKeyJoin join -> names.add(join.names().response().source());
                default -> {}
            }
        }
        return Collections.unmodifiableSet(names);
    }

    private List<Integer> copartitionedParents(int id) {
        return switch (node(id)) {
            case Repartition _ -> List.of();
            case ForeignKeyJoin join ->
                List.of(join.left()); // the right table is not co-partitioned with the responses
            case PlanNode other -> other.parents();
        };
    }

    /** Returns the names of the tables whose updates reach both sides of a join without passing a topic, upstream first. */
    public List<String> sharedTables(TableJoin join) {
        Set<Integer> shared = callers(join.left(), new TreeSet<>());
        shared.retainAll(callers(join.right(), new HashSet<>()));
        return shared.stream()
                .map(this::node)
                .filter(TableNode.class::isInstance)
                .map(PlanNode::name)
                .toList();
    }

    /** Returns the nodes whose records reach a node without passing a topic, except that node itself. */
    public Set<Integer> callersOf(int id) {
        Set<Integer> found = callers(id, new HashSet<>());
        found.remove(id);
        return found;
    }

    private Set<Integer> callers(int id, Set<Integer> found) {
        if (found.add(id) && !node(id).readsTopic()) {
            node(id).parents().forEach(parent -> callers(parent, found));
        }
        return found;
    }

    /**
     * Returns all nodes in the order in which they are added to the topology: parents before children, and otherwise by
     * build priority ({@link PlanNode#turn()}), which is normally the order of the DSL calls.
     *
     * @throws IllegalStateException if the plan has a cycle
     */
    public List<PlanNode> inTurn() {
        Map<Integer, List<PlanNode>> children = new LinkedHashMap<>();
        PriorityQueue<PlanNode> ready =
                new PriorityQueue<>(Comparator.comparingInt(PlanNode::turn).thenComparingInt(PlanNode::id));
        for (PlanNode node : nodes.values()) {
            node.parents()
                    .forEach(parent -> children.computeIfAbsent(parent, _ -> new ArrayList<>())
                            .add(node));
            if (node.parents().isEmpty()) {
                ready.add(node);
            }
        }
        List<PlanNode> result = new ArrayList<>();
        Set<Integer> placed = new HashSet<>();
        for (PlanNode node = ready.poll(); node != null; node = ready.poll()) {
            result.add(node);
            placed.add(node.id());
            for (PlanNode child : children.getOrDefault(node.id(), List.of())) {
                if (placed.containsAll(child.parents())) {
                    ready.add(child);
                }
            }
        }
        if (result.size() != nodes.size()) {
            throw new IllegalStateException("a plan of " + nodes.size() + " nodes has a cycle: only " + result.size()
                    + " could be put in order");
        }
        return result;
    }
}
