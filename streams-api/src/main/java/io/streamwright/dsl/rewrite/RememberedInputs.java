package io.streamwright.dsl.rewrite;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.SetMultimap;
import io.streamwright.dsl.operator.transform.TransformRows;
import io.streamwright.dsl.plan.ForeignKeyJoin;
import io.streamwright.dsl.plan.OldValueDemand;
import io.streamwright.dsl.plan.Plan;
import io.streamwright.dsl.plan.PlanNode;
import io.streamwright.dsl.plan.Regrouping;
import io.streamwright.dsl.plan.Repartition;
import io.streamwright.dsl.plan.Suppression;
import io.streamwright.dsl.plan.TableJoin;
import io.streamwright.dsl.plan.TableNode;
import io.streamwright.dsl.plan.TableTransform;
import io.streamwright.dsl.settings.Materialization;
import io.streamwright.topology.RememberingNode.Role;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Determines which processors remember the rows that they have received.
 *
 * <p>The left side of a foreign-key join always does, since a changed extractor cannot tell where a row has subscribed. Any other does only if
 * a deletion can reach it as a {@linkplain io.streamwright.dsl.operator.Change check}, and the stores behind it cannot settle that check. That
 * is so at a transformer, for which a tombstone is a call with effects of its own. It is also so where a join would make a value of the
 * check, and a transformer with state is needed to compute that value or to take it to a store. And it is so on the right side of a foreign-key
 * join whose results reach no store.
 *
 * <p>Used for one build, on one thread.
 */
public final class RememberedInputs {
    private final Plan plan;
    private final TableRoles roles;

    // By the ids of nodes.
    private final Set<Integer> readWithState = new HashSet<>();
    private final Set<Integer> hidingDeletions = new HashSet<>();
    private final Set<Integer> beforeState = new HashSet<>();
    private final SetMultimap<Integer, String> firstStores = HashMultimap.create();
    private final ListMultimap<Integer, Reader> readers = ArrayListMultimap.create();

    /**
     * A processor that remembers the rows of a table. It gets the table's checks, even if they can reach no store.
     *
     * @param stores the first stores that its results reach
     */
    public record Reader(String node, Role role, List<String> stores) {}

    RememberedInputs(Plan plan, TableRoles roles) {
        this.plan = plan;
        this.roles = roles;
        List<PlanNode> nodes = plan.inTurn();
        nodes.forEach(this::lookBefore);
        nodes.reversed().forEach(this::lookBehind);
        nodes.forEach(this::addReaders);
    }

    public List<Reader> readersOf(TableNode table) {
        return List.copyOf(readers.get(table.id()));
    }

    /** Returns whether computing a row of a table runs a transformer with state. */
    public boolean computesWithState(TableNode table) {
        return hasState(table) || table.parents().stream().anyMatch(readWithState::contains);
    }

    /** Returns whether a lookup of a table runs a transformer with state. */
    public boolean isReadWithState(int table) {
        return readWithState.contains(table);
    }

    private void lookBefore(PlanNode node) {
        if (node instanceof TableNode table && storeOf(table).isEmpty()) {
            if (computesWithState(table)) {
                readWithState.add(table.id());
            }
            if (hidesDeletions(table)) {
                hidingDeletions.add(table.id());
            }
        }
    }

    /** Returns whether a table without a store can send a check for a row that former functions gave, and the present ones do not. */
    private boolean hidesDeletions(TableNode table) {
        boolean getsThem = table.parents().stream().anyMatch(hidingDeletions::contains);
        return switch (table) {
            case TableTransform step -> !isTransformer(step) && (getsThem || omitsTombstones(step));
            case Suppression suppression -> getsThem && !suppression.rule().untilWindowCloses();
            case TableJoin join -> roles.hasComputedSide(join);
            default -> false;
        };
    }

    private boolean omitsTombstones(TableTransform step) {
        return step.demand() == OldValueDemand.WELCOME
                && roles.sendsOldValues(step)
                && TableVersions.historyRetentionMs(plan::node, step.parents().getFirst())
                        .isEmpty();
    }

    private void lookBehind(PlanNode node) {
        Optional<String> store = storeOf(node);
        if (store.isPresent()) {
            firstStores.put(node.id(), store.get());
            return;
        }
        if (!(node instanceof TableNode || node instanceof Regrouping || isTopicOfGrouping(node))) {
            return;
        }
        for (PlanNode child : plan.childrenOf(node.id())) {
            firstStores.putAll(node.id(), firstStores.get(child.id()));
            if (hasState(child) || needsState(child, node.id())) {
                beforeState.add(node.id());
            }
        }
        if (node instanceof TableTransform step && !firstStores.containsKey(step.id())) {
            firstStores.putAll(step.id(), step.rows().stores());
        }
    }

    private boolean isTopicOfGrouping(PlanNode node) {
        return node instanceof Repartition && plan.node(node.parents().getFirst()) instanceof Regrouping;
    }

    /** Returns whether an operator looks up another parent through a transformer with state, or has one before its next store. */
    private boolean needsState(PlanNode operator, int input) {
        return beforeState.contains(operator.id())
                || operator.parents().stream().anyMatch(other -> other != input && readWithState.contains(other));
    }

    private void addReaders(PlanNode node) {
        switch (node) {
            case TableTransform step
            when isTransformer(step) && hidingDeletions.contains(step.parents().getFirst()) ->
                add(step, step.parents().getFirst(), step.name(), Role.TRANSFORMER);
            case TableJoin join -> {
                if (join.type().keepsRight() && losesDeletions(join, join.left())) {
                    add(join, join.left(), join.names().left(), Role.LEFT);
                }
                if (join.type().keepsLeft() && losesDeletions(join, join.right())) {
                    add(join, join.right(), join.names().right(), Role.RIGHT);
                }
            }
            case ForeignKeyJoin join -> addReadersOf(join);
            default -> {}
        }
    }

    private boolean losesDeletions(TableJoin join, int side) {
        return hidingDeletions.contains(side) && needsState(join, side);
    }

    private void addReadersOf(ForeignKeyJoin join) {
        ForeignKeyJoin.Responder responder = join.names().responder();
        readers.put(
                join.left(),
                new Reader(join.names().registration().subscribe(), Role.SUBSCRIBER, List.of(responder.store())));
        // The right side takes any tombstone without an old value for a check, so a mapping can hide a deletion too.
        if (storeOf(plan.node(join.right())).isPresent()) {
            return;
        }
        if (!firstStores.containsKey(join.id())) {
            readers.put(join.right(), new Reader(responder.all(), Role.RIGHT, List.of(responder.store())));
        } else if (beforeState.contains(join.id())
                || (join.relation().type().keepsLeft() && readWithState.contains(join.left()))) {
            add(join, join.right(), responder.all(), Role.RIGHT);
        }
    }

    private void add(TableNode operator, int input, String node, Role role) {
        List<String> stores = List.copyOf(firstStores.get(operator.id()));
        if (!stores.isEmpty()) {
            readers.put(input, new Reader(node, role, stores));
        }
    }

    private Optional<String> storeOf(PlanNode node) {
        return node instanceof TableNode table
                ? roles.storeOf(table).map(Materialization::storeName)
                : Optional.empty();
    }

    private static boolean isTransformer(TableTransform step) {
        return step.rows() instanceof TransformRows;
    }

    private static boolean hasState(PlanNode node) {
        return node instanceof TableTransform step && !step.rows().stores().isEmpty();
    }
}
