package io.streamwright.dsl.rewrite;

import com.google.common.collect.Sets;
import io.streamwright.dsl.operator.TableRole;
import io.streamwright.dsl.plan.ForeignKeyJoin;
import io.streamwright.dsl.plan.Plan;
import io.streamwright.dsl.plan.PlanNode;
import io.streamwright.dsl.plan.StepWork;
import io.streamwright.dsl.plan.StreamStep;
import io.streamwright.dsl.plan.TableJoin;
import io.streamwright.dsl.plan.TableNode;
import io.streamwright.dsl.plan.TableTransform;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Decides how far a processor's write to a table is forwarded if caching is disabled, or the cache size is zero.
 *
 * <p>Kafka Streams forwards no such write. Outputs and derived tables need it in order to stay true. But a writer may rely on
 * getting no echo of it.
 */
record UncachedWrites(Plan plan, TableRoles roles, TableNode table) implements TableRole.Reach {
    @Override
    public Set<String> excludedFor(String writer, Set<String> responders) {
        boolean mayEcho = !writer.equals(table.name()) && userCodeFrom(table).contains(writer);
        Set<String> excluded = new HashSet<>();
        if (mayEcho) {
            excludeBehind(table, writer, responders, excluded);
        }
        return excluded;
    }

    /** Adds the first node of each branch that must not get the write, and returns whether those are all branches. */
    private boolean excludeBehind(PlanNode parent, String writer, Set<String> responders, Set<String> excluded) {
        boolean all = true;
        for (PlanNode child : plan.childrenOf(parent.id())) {
            boolean isExcluded = switch (child) {
                case TableTransform view
                when roles.storeOf(view).isEmpty() ->
                    responders.contains(view.name()) || excludeBehind(view, writer, responders, excluded);
                case StreamStep step -> excludes(step, Sets.union(responders, Set.of(writer)), excluded);
                default -> leadsTo(child, responders);
            };
            if (isExcluded) {
                excluded.addAll(firstProcessors(child));
            }
            all &= isExcluded;
        }
        return all;
    }

    /** Returns whether a step must not get the write. If only some of its branches must not, it adds their first nodes. */
    private boolean excludes(StreamStep step, Set<String> writers, Set<String> excluded) {
        if (!leadsTo(step, writers)) {
            return false;
        }
        List<PlanNode> children = plan.childrenOf(step.id());
        if (!mayLoseBranches(step)
                || children.stream().anyMatch(child -> !(child instanceof StreamStep) && leadsTo(child, writers))) {
            return true;
        }
        List<String> cut = children.stream()
                .filter(child -> child instanceof StreamStep next && excludes(next, writers, excluded))
                .map(PlanNode::name)
                .toList();
        excluded.addAll(cut);
        return cut.size() == children.size();
    }

    /** A branch is cut off only while the update is forwarded, which an opaque step may outlast. And a split calls its branches by name. */
    private static boolean mayLoseBranches(StreamStep step) {
        return switch (step.effect()) {
            case CHANGES_VALUES, CHANGES_KEYS, MERGES -> true;
            case NONE -> step.work() instanceof StepWork.FixedKey;
            case OPAQUE -> false;
        };
    }

    private boolean leadsTo(PlanNode node, Set<String> writers) {
        return !Collections.disjoint(writers, userCodeFrom(node));
    }

    /** Returns the nodes, from this one downstream and across internal topics, in which user code can get a store. */
    private Set<String> userCodeFrom(PlanNode first) {
        Set<Integer> reached = new HashSet<>();
        Set<String> names = new HashSet<>();
        for (PlanNode node : plan.inTurn()) {
            if (node.id() == first.id() || !Collections.disjoint(reached, node.parents())) {
                reached.add(node.id());
                if (node instanceof StreamStep || node instanceof TableTransform) {
                    names.add(node.name());
                }
            }
        }
        return names;
    }

    private static List<String> firstProcessors(PlanNode node) {
        return switch (node) {
            case TableJoin join -> List.of(join.names().left(), join.names().right());
            case ForeignKeyJoin join ->
                List.of(
                        join.names().registration().subscribe(),
                        join.names().responder().all());
            default -> List.of(node.name());
        };
    }
}
