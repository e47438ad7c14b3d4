package io.streamwright.dsl.rewrite;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Iterables;
import io.streamwright.dsl.plan.Effect;
import io.streamwright.dsl.plan.GlobalTableJoin;
import io.streamwright.dsl.plan.Plan;
import io.streamwright.dsl.plan.PlanNode;
import io.streamwright.dsl.plan.Repartition;
import io.streamwright.dsl.plan.Repartition.Payload;
import io.streamwright.dsl.plan.RepartitionRoute;
import io.streamwright.dsl.plan.StreamStep;
import io.streamwright.dsl.settings.SerdePair;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.IntPredicate;
import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/**
 * Implements the {@code merge.repartition.topics} optimization: replaces the repartitions downstream of a key-changing
 * operator with a single one directly after it.
 *
 * <p>Candidates are chosen as in Kafka Streams, so that topics keep their names. If rekeyed streams are merged first,
 * the shared repartition follows the merge. A candidate is replaced only if every path into it comes from that point,
 * through operators that preserve keys and values. Otherwise some records would bypass the shared topic or reach the
 * wrong serde.
 *
 * <p>Used for one rewrite, on one thread.
 */
final class MergeRepartitions {
    private final Plan plan;
    private final Map<Integer, Set<Integer>> parents = new LinkedHashMap<>();
    private final List<Repartition> added = new ArrayList<>();
    private final Set<Integer> removed = new HashSet<>();

    private MergeRepartitions(Plan plan) {
        this.plan = plan;
        plan.nodes().forEach(node -> parents.put(node.id(), new LinkedHashSet<>(node.parents())));
    }

    /**
     * Returns a copy of the logical plan in which the operators downstream of a key change share one repartition topic
     * where possible.
     */
    static Plan in(Plan plan) {
        MergeRepartitions merging = new MergeRepartitions(plan);
        merging.placeBelowMerges(merging.byChangeOfKeys()).forEach(merging::replace);
        return merging.result();
    }

    /** Returns the repartitions that might share a topic, by the id of the key-changing operator that requires them. */
    private Map<Integer, Set<Repartition>> byChangeOfKeys() {
        Map<Integer, Set<Repartition>> result = new LinkedHashMap<>();
        for (PlanNode node : plan.nodes()) {
            if (hasEffect(node.id(), Effect.CHANGES_KEYS)) {
                result.put(node.id(), new LinkedHashSet<>());
            } else if (node instanceof Repartition repartition && repartition.payload() == Payload.STREAM) {
                Integer keys = nearest(node.id(), id -> hasEffect(id, Effect.CHANGES_KEYS));
                Integer obstacle = nearest(node.id(), this::changesType);
                if (keys != null && keys.equals(obstacle)) {
                    requireNonNull(result.get(keys)).add(repartition);
                }
            }
        }
        return result;
    }

    private boolean changesType(int id) {
        return hasEffect(id, Effect.CHANGES_KEYS)
                || hasEffect(id, Effect.CHANGES_VALUES)
                || hasEffect(id, Effect.OPAQUE);
    }

    private boolean hasEffect(int id, Effect effect) {
        return plan.node(id) instanceof StreamStep step && step.effect() == effect;
    }

    /**
     * Chooses the node after which each shared repartition topic is inserted: the last {@code merge()} between the
     * key-changing operator and all of its repartitions, or else that operator itself.
     *
     * @param byChangeOfKeys the repartitions that may share a topic, by the id of their key-changing operator
     * @return the same repartitions, by the id of the chosen node
     */
    private Map<Integer, Set<Repartition>> placeBelowMerges(Map<Integer, Set<Repartition>> byChangeOfKeys) {
        Map<Integer, Set<Repartition>> result = new LinkedHashMap<>(byChangeOfKeys);
        List<PlanNode> merges = plan.nodes().stream()
                .filter(node -> hasEffect(node.id(), Effect.MERGES))
                .sorted(Comparator.comparingInt(PlanNode::id).reversed())
                .toList();
        for (PlanNode merge : merges) {
            Set<Repartition> moved = new LinkedHashSet<>();
            for (Map.Entry<Integer, Set<Repartition>> entry : byChangeOfKeys.entrySet()) {
                int keys = entry.getKey();
                if (result.containsKey(keys)
                        && childOnTheWay(merge.id(), keys) != null
                        && entry.getValue().stream().allMatch(step -> childOnTheWay(step.id(), merge.id()) != null)) {
                    moved.addAll(requireNonNull(result.remove(keys)));
                }
            }
            result.put(merge.id(), moved);
        }
        return result;
    }

    /** Returns the ancestor's child on the path to a node, possibly the node itself; null if there is no path. */
    private @Nullable Integer childOnTheWay(int id, int ancestor) {
        return nearest(id, candidate -> parentsOf(candidate).contains(ancestor));
    }

    /**
     * Returns the nearest matching node at or upstream of {@code start}, or null. With several parents, only the last
     * one's branch counts unless a parent itself matches. This follows Kafka Streams, so that migrated applications
     * keep their topic names.
     */
    private @Nullable Integer nearest(int start, IntPredicate matches) {
        if (matches.test(start)) {
            return start;
        }
        for (Set<Integer> next = parentsOf(start); !next.isEmpty(); next = parentsOf(Iterables.getLast(next))) {
            for (int parent : next) {
                if (matches.test(parent)) {
                    return parent;
                }
            }
        }
        return null;
    }

    private void replace(int origin, Set<Repartition> candidates) {
        List<Repartition> steps = new ArrayList<>();
        Set<Integer> moved = new HashSet<>();
        for (Repartition step : candidates) {
            Set<Integer> paths = new HashSet<>();
            if (isFedOnlyBy(origin, step.id(), paths)) {
                steps.add(step);
                moved.addAll(paths);
            }
        }
        if (steps.isEmpty()) {
            return;
        }
        Repartition single =
                singleBelow(origin, steps, hasOtherConsumers(moved) ? Payload.STREAM_WITH_NULL_KEYS : Payload.STREAM);
        for (int id : moved) {
            if (parentsOf(id).remove(origin)) {
                parentsOf(id).add(single.id());
            }
        }
        steps.forEach(step -> bypass(step.id()));
        added.add(single);
        parents.put(single.id(), new LinkedHashSet<>(Set.of(origin)));
    }

    /**
     * Returns whether node {@code id} receives records only from node {@code origin}, through operators across which a
     * repartition may be moved.
     *
     * @param paths collects the ids of the nodes visited
     */
    private boolean isFedOnlyBy(int origin, int id, Set<Integer> paths) {
        return !paths.add(id)
                || parentsOf(id).stream()
                        .allMatch(parent ->
                                parent == origin || (keepsRecords(parent) && isFedOnlyBy(origin, parent, paths)));
    }

    /**
     * Returns whether a repartition may move upstream of a node. Global table joins qualify, as in Kafka Streams,
     * because existing repartition topics hold the records from before the join.
     */
    private boolean keepsRecords(int id) {
        return added.stream().noneMatch(step -> step.id() == id)
                && (hasEffect(id, Effect.NONE)
                        || hasEffect(id, Effect.MERGES)
                        || plan.node(id) instanceof GlobalTableJoin);
    }

    /**
     * Returns whether the shared repartition topic must keep records with null keys, because it will also feed an
     * operator that needed no repartitioning.
     *
     * @param moved the ids of the nodes between the shared topic and the repartitions that it replaces, including those
     *     repartitions
     */
    private boolean hasOtherConsumers(Set<Integer> moved) {
        return parents.keySet().stream()
                .filter(id -> !moved.contains(id) && !removed.contains(id))
                .flatMap(id -> parentsOf(id).stream())
                .anyMatch(parent -> moved.contains(parent) && keepsRecords(parent));
    }

    private Repartition singleBelow(int origin, Collection<Repartition> steps, Payload payload) {
        int id = 1 + parents.keySet().stream().mapToInt(Integer::intValue).max().orElse(0);
        String topic = steps.iterator().next().route().topic();
        return new Repartition(
                id,
                plan.node(origin).turn(),
                List.of(origin),
                RepartitionRoute.namedAfter(topic),
                payload,
                knownSerdes(steps),
                null,
                OptionalInt.empty());
    }

    private static SerdePair<?, ?> knownSerdes(Collection<Repartition> steps) {
        Serde<?> key = null;
        Serde<?> value = null;
        for (Repartition step : steps) {
            key = key != null ? key : step.serdes().key();
            value = value != null ? value : step.serdes().value();
        }
        return new SerdePair<>(key, value);
    }

    private void bypass(int id) {
        removed.add(id);
        for (Set<Integer> others : parents.values()) {
            if (others.remove(id)) {
                others.addAll(parentsOf(id));
            }
        }
    }

    private Set<Integer> parentsOf(int id) {
        return requireNonNull(parents.getOrDefault(id, Set.of()));
    }

    private Plan result() {
        Map<Integer, PlanNode> nodes = new HashMap<>();
        plan.nodes().forEach(node -> nodes.put(node.id(), node));
        added.forEach(node -> nodes.put(node.id(), node));
        removed.forEach(nodes::remove);
        return Plan.of(nodes.values().stream().map(this::withItsParents).toList());
    }

    private PlanNode withItsParents(PlanNode node) {
        List<Integer> now = List.copyOf(parentsOf(node.id()));
        return now.equals(node.parents()) ? node : node.withParents(now);
    }
}
