package io.streamwright.dsl.rewrite;

import io.streamwright.dsl.operator.RowOperation;
import io.streamwright.dsl.operator.UnforwardedUpdates;
import io.streamwright.dsl.operator.UpstreamWindows;
import io.streamwright.dsl.operator.WindowClosing;
import io.streamwright.dsl.operator.WindowedTable;
import io.streamwright.dsl.operator.join.TableLookup;
import io.streamwright.dsl.operator.join.WindowRetention;
import io.streamwright.dsl.plan.Plan;
import io.streamwright.dsl.plan.Suppression;
import io.streamwright.dsl.plan.TableJoin;
import io.streamwright.dsl.plan.TableNode;
import io.streamwright.dsl.plan.TableTransform;
import io.streamwright.dsl.settings.Materialization;
import io.streamwright.kstream.ValueJoiner;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Determines how joins look up a table's rows: in its store, or by computing them from upstream tables. */
public record TableLookups(Plan plan, TableRoles roles) {

    /**
     * Returns the object through which a join reads a table's rows. The caller chooses the types, since the plan is
     * untyped.
     *
     * @param table the id of the table's node in the logical plan
     * @throws IllegalStateException if the node is not a table, or is neither materialized nor derived from tables
     */
    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // types were checked at the DSL call
    public <L extends TableLookup<?, ?>> L of(int table) {
        return (L) lookup(table, new HashMap<>());
    }

    /**
     * Returns the rule that keeps a windowed table's windows from expiring while a join may still look them up.
     *
     * <p>If it is unknown which windows the input can still refer to, a stream input gets just the store's own
     * retention. For a table input, whose rows are kept without limit, the windows are kept without limit too.
     *
     * @param holder the name of the join node
     * @param table the node id of the table that the join looks up
     * @param input the id of the node whose records cause the lookups
     */
    public WindowRetention retention(String holder, int table, int input) {
        UpstreamWindows origin = WindowLineage.of(plan, input);
        boolean isUnlimited = origin.hasOtherInput() && plan.node(input) instanceof TableNode;
        if (!isUnlimited && origin.aggregations().isEmpty()) {
            return new WindowRetention(holder, List.of(), Optional.empty());
        }
        Set<String> stores = lookup(table, new HashMap<>()).stores();
        List<WindowedTable> lookedUp = WindowLineage.of(plan, table).aggregations().stream()
                .filter(windows -> stores.contains(windows.store()))
                .toList();
        return new WindowRetention(holder, lookedUp, isUnlimited ? Optional.empty() : Optional.of(origin));
    }

    /** Builds each lookup once, since joins can make the paths to a table exponentially many. */
    private TableLookup<Object, Object> lookup(int id, Map<Integer, TableLookup<Object, Object>> built) {
        if (!(plan.node(id) instanceof TableNode table)) {
            throw new IllegalStateException("node " + plan.node(id).name() + " is joined as a table, which it is not");
        }
        Optional<Materialization> store = roles.storeOf(table);
        if (store.isPresent()) {
            UnforwardedUpdates unforwarded = roles.unforwarded();
            String name = store.get().storeName();
            TableLookup<Object, Object> rows =
                    TableLookup.in(name, unforwarded, store.get().timeToLiveMs());
            return table.closing()
                    .filter(WindowClosing::emitsFinal)
                    .map(closing -> rows.emittedOnClose(new WindowedTable(name, closing), unforwarded))
                    .orElse(rows);
        }
        TableLookup<Object, Object> rows = built.get(id);
        if (rows == null) {
            rows = computed(table, built);
            built.put(id, rows);
        }
        return rows;
    }

    /** Returns the lookup that computes a table's rows from its parents, even if it has a store. */
    public TableLookup<Object, Object> computed(TableNode table) {
        return computed(table, new HashMap<>());
    }

    private TableLookup<Object, Object> computed(TableNode table, Map<Integer, TableLookup<Object, Object>> built) {
        return switch (table) {
            case TableTransform transform ->
                lookup(transform.parents().getFirst(), built)
                        .through(
                                roles.storeOf(table).isPresent()
                                        ? rowsOf(transform).forStoring()
                                        : rowsOf(transform));
            case Suppression suppression ->
                lookup(suppression.parents().getFirst(), built)
                        .unforwardedIn(suppression.rule().store());
            case TableJoin join ->
                lookup(join.left(), built).joinedWith(lookup(join.right(), built), join.type(), joinerOf(join));
            default -> throw new IllegalStateException("table " + table.name() + " is joined, but has no store");
        };
    }

    @SuppressWarnings("unchecked") // as above
    private static RowOperation<Object, Object, Object> rowsOf(TableTransform transform) {
        return (RowOperation<Object, Object, Object>) transform.rows();
    }

    @SuppressWarnings("unchecked") // as above
    private static ValueJoiner<@Nullable Object, @Nullable Object, @Nullable Object> joinerOf(TableJoin join) {
        return (ValueJoiner<@Nullable Object, @Nullable Object, @Nullable Object>) join.joiner();
    }
}
