package io.streamwright.topology;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Maps;
import com.google.common.graph.Traverser;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** How the tables of a topology derive from each other. Immutable. */
public final class Tables {
    public static final Tables NONE = new Tables(List.of());

    private final Map<String, TableOperator> byNode;
    private final Map<String, TableOperator> byStore = new HashMap<>();
    private final ListMultimap<String, TableOperator> children = ArrayListMultimap.create();
    private final List<RememberingNode> remembering;

    /** Takes the operators, parents before children. */
    public Tables(List<TableOperator> operators) {
        this(operators, List.of());
    }

    public Tables(List<TableOperator> operators, List<RememberingNode> remembering) {
        this.remembering = List.copyOf(remembering);
        byNode = Maps.uniqueIndex(operators, TableOperator::node);
        operators.forEach(table -> table.store().ifPresent(store -> byStore.putIfAbsent(store, table)));
        operators.forEach(child -> child.parents().forEach(parent -> children.put(parent, child)));
    }

    /** Returns the operators, parents before children. */
    public List<TableOperator> all() {
        return List.copyOf(byNode.values());
    }

    public List<RememberingNode> remembering() {
        return remembering;
    }

    /** Returns the operator of a node; null if it is no table's. */
    public @Nullable TableOperator ofNode(String node) {
        return byNode.get(node);
    }

    public Optional<TableOperator> ofStore(String store) {
        return Optional.ofNullable(byStore.get(store));
    }

    public List<TableOperator> parentsOf(TableOperator table) {
        return table.parents().stream()
                .map(node -> Objects.requireNonNull(byNode.get(node)))
                .toList();
    }

    /** Returns the tables from which one derives. A stream in between ends the search. */
    public List<TableOperator> before(TableOperator table) {
        return reached(table, this::parentsOf, _ -> true);
    }

    /** Returns the tables whose updates reach one through certain others alone. */
    public List<TableOperator> before(TableOperator table, Predicate<TableOperator> through) {
        return reached(table, this::parentsOf, through);
    }

    /** Returns the operators that derive from a table. */
    public List<TableOperator> behind(TableOperator table) {
        return behind(table, _ -> true);
    }

    /** Returns the operators that a table's updates reach through certain others alone. */
    public List<TableOperator> behind(TableOperator table, Predicate<TableOperator> through) {
        return reached(table, next -> children.get(next.node()), through);
    }

    private static List<TableOperator> reached(
            TableOperator start, Function<TableOperator, List<TableOperator>> next, Predicate<TableOperator> through) {
        return ImmutableList.copyOf(
                Traverser.<TableOperator>forGraph(table -> through.test(table) ? next.apply(table) : List.of())
                        .breadthFirst(next.apply(start)));
    }

    /**
     * Returns the operator whose {@link TableOperator#rows} fill a table: itself, or the subscriptions of the foreign-key join
     * that it follows. Empty if no store before it has its keys.
     */
    public Optional<TableOperator> feedOf(TableOperator table) {
        return table.rows().isPresent()
                ? Optional.of(table)
                : parentsOf(table).stream().findFirst().flatMap(this::feedOf);
    }
}
