package io.streamwright.dsl.rewrite;

import io.streamwright.dsl.operator.TableRole;
import io.streamwright.dsl.plan.ForeignKeyJoin;
import io.streamwright.dsl.plan.Plan;
import io.streamwright.dsl.plan.PlanNode;
import io.streamwright.dsl.plan.StepWork;
import io.streamwright.dsl.plan.StreamStep;
import io.streamwright.dsl.plan.TableJoin;
import io.streamwright.dsl.plan.TableNode;
import io.streamwright.dsl.plan.TableTransform;
import io.streamwright.sink.MirrorSink;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Decides how far a processor's write to a table is forwarded if caching is disabled, or the cache size is zero.
 *
 * <p>Kafka Streams forwards no such write. Derived tables need it in order to stay true. But an application may rely on
 * seeing neither its writes in the table's own stream, nor an echo of them in the writer.
 */
record UncachedWrites(Plan plan, TableRoles roles, TableNode table) implements TableRole.Reach {
    @Override
    public Set<String> excludedFor(Optional<String> writer, Set<String> users) {
        boolean mayEcho = writer.filter(name -> !name.equals(table.name()))
                .filter(userCodeFrom(table)::contains)
                .isPresent();
        Set<String> excluded = new HashSet<>();
        excludeBehind(table, mayEcho ? users : Set.of(), excluded);
        return excluded;
    }

    /** Adds the first node of each branch that must not get the write, and returns whether those are all branches. */
    private boolean excludeBehind(PlanNode parent, Set<String> writers, Set<String> excluded) {
        boolean all = true;
        for (PlanNode child : plan.childrenOf(parent.id())) {
            boolean isExcluded =
                    (child instanceof TableTransform view && roles.storeOf(view).isEmpty())
                            ? writers.contains(view.name()) || excludeBehind(view, writers, excluded)
                            : (child instanceof StreamStep && !feedsMirror(child))
                                    || !Collections.disjoint(writers, userCodeFrom(child));
            if (isExcluded) {
                excluded.addAll(firstProcessors(child));
            }
            all &= isExcluded;
        }
        return all;
    }

    /** A mirror is a derived table, although it is fed through {@code toStream()} and a topic. */
    private boolean feedsMirror(PlanNode stream) {
        return plan.childrenOf(stream.id()).stream()
                .flatMap(topic -> plan.childrenOf(topic.id()).stream())
                .anyMatch(reader -> reader instanceof StreamStep step
                        && step.work() instanceof StepWork.ToSink work
                        && work.sink().sink() instanceof MirrorSink<?, ?>);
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
