package io.streamwright.dsl;

import io.streamwright.dsl.plan.Effect;
import io.streamwright.dsl.plan.Plan;
import io.streamwright.dsl.plan.PlanNode;
import io.streamwright.dsl.plan.Repartition;
import io.streamwright.dsl.plan.RepartitionRoute;
import io.streamwright.dsl.plan.StepWork;
import io.streamwright.dsl.plan.StreamStep;
import io.streamwright.topology.CallSite;
import io.streamwright.topology.GeneratedNames;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Records DSL calls as plan nodes, generating names where the user gave none.
 *
 * <p>Node and store names are numbered from one counter. Some calls consume a number without using it, for example when
 * the user provides a name, so that generated names and internal topics match those of Kafka Streams.
 *
 * <p>Not thread-safe.
 */
final class PlanRecorder {
    /**
     * Matches generated names such as {@code KSTREAM-MAP-0000000003}, to tell whether the prefix of a repartition topic
     * was generated or chosen by the user.
     */
    private static final Pattern GENERATED = Pattern.compile("KSTREAM.*-[0-9]{10}");

    private final Map<Integer, PlanNode> nodes = new LinkedHashMap<>();

    /** The repartition node shared by a stream's unnamed joins, by the stream's node id. */
    private final Map<Integer, Repartition> joined = new HashMap<>();

    /** The location in user code that created each node, by node name. */
    private final Map<String, CallSite> callSites = new HashMap<>();

    /**
     * The location in user code that created each node. Keyed by node id, because the names of an invalid topology are
     * not unique.
     */
    private final Map<Integer, CallSite> callSitesById = new HashMap<>();

    private final Set<String> generated = new HashSet<>();
    private int nextNumber;
    private int nextId;

    PlanRecorder() {}

    /** Returns the logical plan: the graph of the DSL operations recorded so far. */
    Plan plan() {
        return Plan.of(nodes.values());
    }

    int nextId() {
        return nextId;
    }

    /** Creates a node with the next id, records it and returns it. */
    <N extends PlanNode> N add(IntFunction<N> node) {
        N made = node.apply(nextId++);
        nodes.put(made.id(), made);
        CallSite.here().ifPresent(site -> callSitesById.put(made.id(), site));
        located(made.name());
        return made;
    }

    /** Records a stream operator that has only the stores that its supplier declares. */
    StreamStep step(String name, List<Integer> parents, Effect effect, StepWork work) {
        return add(id -> new StreamStep(id, name, parents, effect, work, List.of()));
    }

    /** Records that another operator reads a repartition topic, and returns the updated plan node. */
    Repartition useAgain(Repartition repartition) {
        Repartition used = repartition.withTurn(nextId++);
        nodes.put(used.id(), used);
        return used;
    }

    /**
     * Returns the node that repartitions a stream before a join. An unnamed join reuses the node of the stream's
     * previous join, if any.
     *
     * @param origin the id of the node that produces the stream
     * @param named whether the user named the join
     * @param step adds a new repartition node to the plan
     */
    Repartition joinStep(int origin, boolean named, Supplier<Repartition> step) {
        Repartition before = joined.get(origin);
        if (before != null && !named) {
            return before;
        }
        Repartition added = step.get();
        joined.put(origin, added);
        return added;
    }

    /** Generates the name of a node. */
    String nodeName(String prefix) {
        String name = prefix + String.format(Locale.ROOT, "%010d", nextNumber++);
        generated.add(name);
        return located(name);
    }

    /**
     * Returns the user's node name {@code given}, or if it is null, {@code prefix} followed by a sequence number. The
     * sequence advances in both cases, as in Kafka Streams.
     */
    String nodeName(@Nullable String given, String prefix) {
        String generated = nodeName(prefix);
        return given != null ? located(given) : generated;
    }

    /** Records the current call site in user code for a node. */
    private String located(String node) {
        CallSite.here().ifPresent(site -> callSites.putIfAbsent(node, site));
        return node;
    }

    /** Returns the location in user code that created each node, by node name. */
    Map<String, CallSite> callSites() {
        return Map.copyOf(callSites);
    }

    /** Returns the location in user code of the DSL call that added a node; empty if it is unknown. */
    Optional<CallSite> callSite(PlanNode node) {
        return Optional.ofNullable(callSitesById.getOrDefault(node.id(), callSites.get(node.name())));
    }

    /**
     * Marks {@code name} as generated rather than chosen by the user, and returns it. Used for names derived from
     * another generated name.
     */
    String generated(String name) {
        generated.add(name);
        return name;
    }

    /** Returns all generated names, including unused ones. */
    GeneratedNames generatedNames() {
        return new GeneratedNames(generated);
    }

    /** Generates the name of a store. */
    String storeName(String prefix) {
        return nodeName(prefix + "STATE-STORE-");
    }

    /**
     * Returns the names for a repartition topic and its filter, sink and source nodes.
     *
     * @param prefix the start of the topic name: the user's name, or the generated name of the operator or store that
     *     needs the topic
     */
    RepartitionRoute route(String prefix) {
        String topic = RepartitionRoute.topicOf(prefix);
        String sink = nodeName("KSTREAM-SINK-");
        String filter = nodeName("KSTREAM-FILTER-");
        String source = nodeName("KSTREAM-SOURCE-");
        if (GENERATED.matcher(prefix).matches()) {
            return new RepartitionRoute(topic, Optional.of(filter), sink, source);
        }
        RepartitionRoute named = RepartitionRoute.namedAfter(topic);
        named.filter().ifPresent(this::located);
        located(named.sink());
        located(named.source());
        return named;
    }
}
