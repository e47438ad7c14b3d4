package io.streamwright.dsl.rewrite;

import com.google.common.base.Suppliers;
import io.streamwright.dsl.operator.CheckedBranches;
import io.streamwright.dsl.operator.TableRole;
import io.streamwright.dsl.operator.TableRole.Delivery;
import io.streamwright.dsl.operator.UnforwardedUpdates;
import io.streamwright.dsl.plan.ForeignKeyJoin;
import io.streamwright.dsl.plan.Plan;
import io.streamwright.dsl.plan.PlanNode;
import io.streamwright.dsl.plan.Regrouping;
import io.streamwright.dsl.plan.StreamTableJoin;
import io.streamwright.dsl.plan.Suppression;
import io.streamwright.dsl.plan.TableJoin;
import io.streamwright.dsl.plan.TableNode;
import io.streamwright.dsl.plan.TableTransform;
import io.streamwright.dsl.settings.Materialization;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Determines which tables are materialized, which send old values, and which are looked up by joins.
 *
 * <p>{@code groupBy} requires old values and forces materialization to get them. A filter uses them only if they are
 * available when it is added. A join materializes its input tables, or the tables they derive from. Nodes are visited
 * in recording order, so a later operator can use a store that an earlier one forced.
 *
 * <p>Used for one build, on one thread.
 */
public final class TableRoles {
    private final Plan plan;
    private final Map<Integer, Materialization> kept = new HashMap<>();
    private final Set<Integer> sending = new HashSet<>();
    private final Set<Integer> knowing = new HashSet<>();
    private final Set<Integer> lookedUp = new HashSet<>();
    /** The tables from which a store is derived that a stream is joined with. Their caches would hide rows from it. */
    private final Set<Integer> uncached = new HashSet<>();

    private final Map<Integer, CheckedBranches> checked = new HashMap<>();
    private final Set<String> finalWindowStores = new HashSet<>();
    private final UnforwardedUpdates unforwarded = new UnforwardedUpdates();
    private final Supplier<RememberedInputs> inputs;

    private TableRoles(Plan plan) {
        this.plan = plan;
        this.inputs = Suppliers.memoize(() -> new RememberedInputs(plan, this));
    }

    /**
     * Determines, for every table of the logical plan, whether it is materialized, sends old values and is looked up by
     * a join.
     */
    public static TableRoles in(Plan plan) {
        TableRoles roles = new TableRoles(plan);
        plan.nodes().forEach(roles::takeIn);
        for (PlanNode node : plan.nodes()) {
            if (node instanceof StreamTableJoin join) {
                roles.makeBeKept(roles.table(join.table())).forEach(id -> roles.uncached.addAll(plan.callersOf(id)));
            }
        }
        return roles;
    }

    /** Returns a table's store; empty if it is not materialized. */
    public Optional<Materialization> storeOf(TableNode table) {
        return Optional.ofNullable(kept.get(table.id()));
    }

    /**
     * Returns the settings that the plan implies for a table's operator, such as its store, whether it caches updates
     * and whether it sends old values.
     */
    public TableRole roleOf(TableNode table) {
        Optional<Materialization> store = storeOf(table);
        Delivery withCaching = uncached.contains(table.id()) ? Delivery.EACH_DESPITE_CACHING : Delivery.WITH_COMMIT;
        return new TableRole(
                store.map(Materialization::storeName),
                store.filter(Materialization::cached).isPresent() ? withCaching : Delivery.EACH,
                sendsOldValues(table),
                lookedUp.contains(table.id()) ? Optional.of(unforwarded) : Optional.empty(),
                table.parents().stream()
                        .anyMatch(parent -> TableVersions.historyRetentionMs(plan::node, parent)
                                .isPresent()),
                store.map(Materialization::timeToLiveMs).orElse(OptionalLong.empty()),
                store.isPresent() && finalWindowStores.contains(store.get().storeName()),
                table.closing(),
                new UncachedWrites(plan, this, table),
                checkedBehind(table));
    }

    boolean sendsOldValues(TableNode table) {
        return sending.contains(table.id()) || knowing.contains(table.id());
    }

    public RememberedInputs inputs() {
        return inputs.get();
    }

    public CheckedBranches checkedBehind(TableNode table) {
        CheckedBranches known = checked.get(table.id());
        if (known != null) {
            return known;
        }
        Set<String> nodes = new HashSet<>();
        Set<String> stores = new HashSet<>();
        for (PlanNode child : plan.childrenOf(table.id())) {
            switch (child) {
                case Regrouping grouping -> nodes.add(grouping.name());
                case TableTransform transform
                when takesChecks(transform) -> {
                    nodes.add(transform.name());
                    stores.addAll(firstStoresFrom(transform));
                }
                case Suppression suppression
                when !suppression.rule().untilWindowCloses() && takesChecks(suppression) -> {
                    nodes.add(suppression.name());
                    stores.addAll(firstStoresFrom(suppression));
                }
                case TableJoin join
                when takesChecks(join) -> {
                    if (join.left() == table.id()) {
                        nodes.add(join.names().left());
                    }
                    if (join.right() == table.id()) {
                        nodes.add(join.names().right());
                    }
                    stores.addAll(firstStoresFrom(join));
                }
                case ForeignKeyJoin join
                when takesChecks(join) -> {
                    if (join.left() == table.id()) {
                        nodes.add(join.names().registration().subscribe());
                    }
                    if (join.right() == table.id()) {
                        nodes.add(join.names().responder().all());
                    }
                }
                default -> {}
            }
        }
        inputs().readersOf(table).forEach(reader -> nodes.add(reader.node()));
        var branches = new CheckedBranches(nodes, stores);
        checked.put(table.id(), branches);
        return branches;
    }

    /** Returns whether one of the tables of a join has no store. */
    public boolean hasComputedSide(TableNode join) {
        return !kept.keySet().containsAll(join.parents());
    }

    /** Returns a table's store, or else the first stores behind it that have its keys and get its checks. */
    public Set<String> firstStoresFrom(TableNode table) {
        return storeOf(table)
                .map(store -> Set.of(store.storeName()))
                .orElseGet(() -> checkedBehind(table).stores());
    }

    /** Returns whether a table has a store, or leads to a store or an aggregation. A transformer with state must not run for a check. */
    public boolean takesChecks(TableNode table) {
        boolean usesState = table instanceof TableTransform transform
                && !transform.rows().stores().isEmpty();
        return !usesState
                && (kept.containsKey(table.id()) || !checkedBehind(table).isEmpty());
    }

    /**
     * Returns the settings of a cogroup's aggregators, which all write {@code store} and leave forwarding to the
     * cogroup's merge node.
     */
    public TableRole roleSharing(Materialization store) {
        return TableRole.sharing(
                store.storeName(), store.timeToLiveMs(), finalWindowStores.contains(store.storeName()));
    }

    /** Returns whether an operator behind a table uses its old values. */
    public boolean isAskedForOldValues(TableNode table) {
        return sending.contains(table.id());
    }

    /** Returns the registry of cached updates that tables have not yet emitted. */
    public UnforwardedUpdates unforwarded() {
        return unforwarded;
    }

    private void takeIn(PlanNode node) {
        if (node instanceof TableNode table) {
            table.keptIn().ifPresent(store -> kept.put(table.id(), store));
        }
        switch (node) {
            case TableJoin join -> takeInJoin(join);
            case ForeignKeyJoin join -> takeInForeignKeyJoin(join);
            case StreamTableJoin join -> makeBeKept(table(join.table()));
            default -> {}
        }
        switch (node) {
            case TableJoin _, ForeignKeyJoin _ -> node.parents().forEach(this::makeWindowsFinal);
            case Suppression suppression
            when suppression.rule().untilWindowCloses() -> node.parents().forEach(this::makeWindowsFinal);
            case StreamTableJoin join
            when !WindowLineage.of(plan, join.id()).aggregations().isEmpty() -> makeWindowsFinal(join.table());
            default -> {}
        }
        boolean sent = switch (node.demand()) {
            case NONE -> false;
            case WELCOME -> makeSend(tableBefore(node), false);
            case REQUIRED -> makeSend(tableBefore(node), true);
        };
        if (sent) {
            knowing.add(node.id());
        }
    }

    private void makeWindowsFinal(int table) {
        WindowLineage.of(plan, table).aggregations().forEach(windows -> finalWindowStores.add(windows.store()));
    }

    private void takeInJoin(TableJoin join) {
        if (join.type().keepsLeft()) {
            makeSend(table(join.left()), true);
        }
        if (join.type().keepsRight()) {
            makeSend(table(join.right()), true);
        }
        makeBeLookedUp(table(join.left()));
        makeBeLookedUp(table(join.right()));
    }

    /**
     * Marks both input tables of a foreign-key join as looked up and as sending old values. The left's old value gives
     * the previous foreign key, and the right's is the value that subscribers last received.
     */
    private void takeInForeignKeyJoin(ForeignKeyJoin join) {
        makeSend(table(join.right()), true);
        makeSend(table(join.left()), true);
        makeBeLookedUp(table(join.right()));
        makeBeLookedUp(table(join.left()));
    }

    private TableNode table(int id) {
        return (TableNode) plan.node(id);
    }

    /** Materializes a table or the tables it derives from, and returns the ids of the materialized tables. */
    private Set<Integer> makeBeKept(TableNode table) {
        return makeBeKept(table, new HashMap<>());
    }

    /** Visits each table once, since joins can make the paths to it exponentially many. */
    private Set<Integer> makeBeKept(TableNode table, Map<Integer, Set<Integer>> visited) {
        table.keepableIn().ifPresent(store -> kept.putIfAbsent(table.id(), store));
        if (kept.containsKey(table.id())) {
            return Set.of(table.id());
        }
        Set<Integer> result = visited.get(table.id());
        if (result == null) {
            result = new HashSet<>();
            for (int parent : table.parents()) {
                result.addAll(makeBeKept(table(parent), visited));
            }
            if (table instanceof Suppression) {
                lookedUp.addAll(result); // updates still cached upstream must not be visible through the suppression
            }
            visited.put(table.id(), result);
        }
        return Collections.unmodifiableSet(result);
    }

    /**
     * Prepares a table for lookups by a table-table join or a mirror: materializes it or the tables it derives from, and makes a
     * row's last emitted value available while a newer update is cached.
     */
    public void makeBeLookedUp(TableNode table) {
        lookedUp.addAll(makeBeKept(table));
    }

    private TableNode tableBefore(PlanNode node) {
        if (plan.node(node.parents().getFirst()) instanceof TableNode table) {
            return table;
        }
        throw new IllegalStateException(
                "node " + node.name() + " asks for old values of " + plan.parentNames(node) + ", which is not a table");
    }

    /**
     * Enables sending old values, and returns whether the table can provide them.
     *
     * @param force whether to materialize a table if necessary
     */
    private boolean makeSend(TableNode table, boolean force) {
        if (sending.contains(table.id())) {
            return true;
        }
        if (table instanceof TableJoin join) {
            makeSend(table(join.left()), true);
            makeSend(table(join.right()), true);
            return sending.add(table.id());
        }
        if (force) {
            table.keepableIn().ifPresent(store -> kept.put(table.id(), store));
        }
        boolean sends =
                kept.containsKey(table.id()) || (table.keepableIn().isEmpty() && makeSend(tableBefore(table), force));
        if (sends) {
            sending.add(table.id());
        }
        return sends;
    }
}
