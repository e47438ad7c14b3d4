package io.streamwright.change.fill;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.ImmutableSetMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.Multimaps;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import com.google.common.collect.TreeMultimap;
import com.google.common.graph.Traverser;
import io.streamwright.task.TaskAccess;
import io.streamwright.task.input.Restriction;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.Flow;
import io.streamwright.topology.ProcessorNode;
import io.streamwright.topology.RowKind;
import io.streamwright.topology.SinkNode;
import io.streamwright.topology.SourceNode;
import io.streamwright.topology.SubTopology;
import io.streamwright.topology.TableOperator;
import io.streamwright.topology.Tables;
import io.streamwright.topology.TopicRef;
import io.streamwright.topology.TopologyNode;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;

/**
 * Keeps streams from looking up a table before the rows of its fill have come through their repartition topics, the <em>carriers</em>.
 *
 * <p><b>Rule: until those rows are applied, the tasks that write or read a carrier take only the input that the rows need.</b> Their
 * calls, timers and punctuations wait too. So no record finds a row missing, and no later update overtakes it. Event time cannot serve here, since it has long passed the rows.
 *
 * <p>Nothing that the rows need is held back, so the wait ends. They need the carriers, and any table that they are joined with as
 * a stream. Such a table advances only up to a waiting row, because the streams that are held back may join it too. Where a
 * lookup goes wrong all the same, the {@link LookupWatch} warns. Thread-safe.
 */
public final class LookupWait {
    private final Blueprint topology;
    private final Flow flow;

    /** By node, the incomplete stores that it looks up. */
    private final SetMultimap<String, String> lookups = TreeMultimap.create();

    /** Those of these stores whose rows pass carriers. */
    private final Set<String> stores = new TreeSet<>();

    private final Set<String> carriers = new HashSet<>();

    /** The carriers' sources, those for which they wait, and the nodes before the latter. */
    private final Set<String> needed = new HashSet<>();

    /** The needed nodes that cannot see whether a row waits for them, and the carriers' sources. */
    private final Set<String> leading = new HashSet<>();

    private final Set<String> writers = new HashSet<>();

    // Volatile: set by the thread that watches the group's offsets.
    private volatile boolean isOver;

    /** Creates the wait for some stores that may lack rows. It is over at once unless a stream or processor depends on a carrier. */
    public LookupWait(Blueprint topology, String applicationId, Set<String> incomplete) {
        this.topology = topology;
        this.flow = new Flow(topology);
        Set<TopicRef> topics = new HashSet<>();
        for (String store : incomplete) {
            List<TopicRef> own = carriersOf(store, topology.tables(), incomplete);
            lookupsOf(store).forEach(node -> lookups.put(node, store));
            if (!own.isEmpty() && lookups.containsValue(store)) {
                stores.add(store);
                topics.addAll(own);
            }
        }
        isOver = topics.isEmpty();
        if (!topics.isEmpty()) {
            topics.forEach(topic -> carriers.add(topic.resolve(applicationId)));
            topology.writersOf(topics).forEach(sink -> writers.add(sink.name()));
            findNeeded(topics);
        }
    }

    /** Returns the topics that the rows of some incomplete stores pass on their way to a store. */
    public static List<TopicRef> carriersOf(String store, Tables tables, Set<String> incomplete) {
        return tables.ofStore(store).stream()
                .flatMap(table -> Stream.concat(Stream.of(table), tables.before(table).stream()))
                .filter(table -> table.store().filter(incomplete::contains).isPresent())
                .flatMap(table -> tables.feedOf(table).flatMap(TableOperator::topics).stream())
                .flatMap(via -> via.readers().keySet().stream())
                .map(TopicRef::internal)
                .toList();
    }

    /** Joins of tables look rows up too, but the late rows correct their results. */
    private List<String> lookupsOf(String store) {
        return topology.tables().ofStore(store).map(_ -> topology.stores().get(store)).stream()
                .flatMap(node -> topology.nodes(node.processors()).stream())
                .filter(user -> isUserCode(user) || joinsStream(user) || transformsWith(user, store))
                .map(TopologyNode::name)
                .toList();
    }

    private boolean isVersioned(String store) {
        return Objects.requireNonNull(topology.stores().get(store)).role().kind() == RowKind.VERSIONS;
    }

    private static boolean isUserCode(TopologyNode node) {
        return node instanceof ProcessorNode processor && !processor.work().isBuiltIn();
    }

    private boolean joinsStream(TopologyNode node) {
        return topology.subTopologies().stream()
                .anyMatch(part -> part.tableJoins().tableSources().containsKey(node.name()));
    }

    private boolean transformsWith(TopologyNode node, String store) {
        TableOperator table = topology.tables().ofNode(node.name());
        return table != null
                && table.kind() == TableOperator.Kind.TRANSFORMATION
                && !table.store().equals(Optional.of(store));
    }

    private void findNeeded(Set<TopicRef> topics) {
        SetMultimap<String, String> awaited = HashMultimap.create();
        topology.subTopologies().stream()
                .flatMap(part -> part.tableJoins().waits().stream())
                .forEach(pair -> awaited.putAll(pair.stream(), flow.to(Set.of(pair.table()))));
        List<String> readers = topology.sources().stream()
                .filter(source -> !Collections.disjoint(source.topics(), topics))
                .map(SourceNode::name)
                .toList();
        Traverser.<String>forGraph(awaited::get).breadthFirst(readers).forEach(needed::add);
        leading.addAll(readers);
        topology.sources().stream()
                .map(SourceNode::name)
                .filter(source -> needed.stream().anyMatch(stream -> awaited.containsEntry(stream, source)))
                .forEach(table -> leading.addAll(Sets.difference(flow.to(Set.of(table)), Set.of(table))));
    }

    /** Returns the full names of the carriers. */
    public Set<String> carriers() {
        return Collections.unmodifiableSet(carriers);
    }

    public boolean isOver() {
        return isOver;
    }

    /** Lets the tasks take all input, once the rows are applied. */
    public void end() {
        isOver = true;
    }

    /** Makes a new task wait, if it must, and returns the watch over its lookups. */
    Optional<LookupWatch> connect(TaskAccess task, FillPlan plan) {
        SubTopology part = task.definition().subTopology();
        List<String> nodes = part.nodes().stream().map(TopologyNode::name).toList();
        Optional<String> onTheWay = nodes.stream()
                .filter(node -> !isOver && (needed.contains(node) || writers.contains(node)))
                .findFirst();
        if (onTheWay.isEmpty() && Collections.disjoint(nodes, lookups.keySet())) {
            return Optional.empty();
        }
        Map<TopicPartition, String> inputs = task.definition().inputs();
        onTheWay.ifPresent(node -> task.restrict(new Restriction(
                Maps.filterValues(inputs, needed::contains).keySet(),
                Maps.filterValues(inputs, leading::contains).keySet(),
                this::isOver,
                node,
                "holds other input back until stores " + stores
                        + " have the rows of their fill, because streams look them up")));

        var watch = new LookupWatch(task, foreignLookups(), stores, () -> onTheWay.isPresent() && !isOver);
        watch.compareTimes(part.tableJoins().waits().stream()
                .filter(pair -> needed.contains(pair.table()) && !needed.contains(pair.stream()))
                .toList());
        for (String join : part.tableJoins().tableSources().keySet()) {
            Set<String> versioned = Sets.filter(lookups.get(join), this::isVersioned);
            if (!versioned.isEmpty()) {
                watch.joinsVersions(join, versioned);
            }
        }
        if (part.sinks().stream().map(SinkNode::name).anyMatch(needed::contains)) {
            // The rows wait for this task's event time, which held work would stop. So a timer may look a store up at
            // any moment.
            part.nodes().stream().filter(LookupWait::isUserCode).forEach(node -> watch.reached(node.name()));
        } else {
            Set<String> held = workToHold(part, plan);
            task.context().work().holdWhere(node -> watch.isWaiting() && held.contains(node));
        }
        return Optional.of(watch);
    }

    /** Leaves out the nodes that get only the updates of the table that they look up. These find the row that they were given. */
    private SetMultimap<String, String> foreignLookups() {
        return ImmutableSetMultimap.copyOf(Multimaps.filterEntries(
                lookups,
                lookup -> flow.around(topology.tables()
                                .ofStore(lookup.getValue())
                                .orElseThrow()
                                .node())
                        .contains(lookup.getKey())));
    }

    /** Calls and delays must go on where they still get records. */
    private Set<String> workToHold(SubTopology part, FillPlan plan) {
        Set<String> own = part.nodes().stream().map(TopologyNode::name).collect(Collectors.toSet());
        Set<String> flowing = Stream.concat(
                        needed.stream(), plan.targets().stream().map(TableOperator::node))
                .filter(own::contains)
                .flatMap(node -> flow.from(node, own::contains).stream())
                .collect(Collectors.toSet());
        return part.nodes().stream()
                .filter(node -> isUserCode(node)
                        || (node instanceof ProcessorNode processor
                                && processor.work().delay().isPresent()
                                && !flowing.contains(node.name())))
                .map(TopologyNode::name)
                .collect(Collectors.toSet());
    }
}
