package io.streamwright.change.fill;

import com.google.common.collect.HashMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.SetMultimap;
import com.google.common.collect.Sets;
import com.google.common.graph.Traverser;
import io.streamwright.task.TaskAccess;
import io.streamwright.task.input.Restriction;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.Flow;
import io.streamwright.topology.ProcessorNode;
import io.streamwright.topology.SourceNode;
import io.streamwright.topology.TableOperator;
import io.streamwright.topology.Tables;
import io.streamwright.topology.TopicRef;
import io.streamwright.topology.TopologyNode;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Keeps streams from looking up a table before the rows of its fill have come through their repartition topics, the <em>carriers</em>.
 *
 * <p><b>Rule: until those rows are applied, the tasks that write or read a carrier take only the input that the rows need.</b> So no
 * record finds a row missing, and no later update overtakes it. Event time cannot serve here, since it has long passed the rows.
 *
 * <p>Nothing that the rows need is held back, so the wait ends. They need the carriers, and any table that they are joined with as
 * a stream. Such a table advances only up to a waiting row, because the streams that are held back may join it too. Thread-safe.
 */
public final class LookupWait {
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
        Set<TopicRef> topics = new HashSet<>();
        for (String store : incomplete) {
            List<TopicRef> own = carriersOf(store, topology.tables(), incomplete);
            if (!own.isEmpty() && isLookedUp(store, topology)) {
                stores.add(store);
                topics.addAll(own);
            }
        }
        isOver = topics.isEmpty();
        if (!topics.isEmpty()) {
            topics.forEach(topic -> carriers.add(topic.resolve(applicationId)));
            topology.writersOf(topics).forEach(sink -> writers.add(sink.name()));
            findNeeded(topology, topics);
        }
    }

    private static List<TopicRef> carriersOf(String store, Tables tables, Set<String> incomplete) {
        return tables.ofStore(store).stream()
                .flatMap(table -> Stream.concat(Stream.of(table), tables.before(table).stream()))
                .filter(table -> table.store().filter(incomplete::contains).isPresent())
                .flatMap(table -> tables.feedOf(table).flatMap(TableOperator::topics).stream())
                .flatMap(via -> via.readers().keySet().stream())
                .map(TopicRef::internal)
                .toList();
    }

    /** Table operators look rows up too, but the late rows correct their results. */
    private static boolean isLookedUp(String store, Blueprint topology) {
        Set<String> users = Objects.requireNonNull(topology.stores().get(store)).processors();
        return topology.subTopologies().stream()
                        .anyMatch(part -> !Collections.disjoint(
                                users, part.tableJoins().tableSources().keySet()))
                || topology.nodes(users).stream()
                        .anyMatch(node -> node instanceof ProcessorNode processor
                                && !processor.work().isBuiltIn());
    }

    private void findNeeded(Blueprint topology, Set<TopicRef> topics) {
        var flow = new Flow(topology);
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

    /** Makes a new task wait, if it must. */
    void connect(TaskAccess task) {
        if (isOver) {
            return;
        }
        task.definition().subTopology().nodes().stream()
                .map(TopologyNode::name)
                .filter(node -> needed.contains(node) || writers.contains(node))
                .findFirst()
                .ifPresent(node -> task.restrict(new Restriction(
                        Maps.filterValues(task.definition().inputs(), needed::contains)
                                .keySet(),
                        Maps.filterValues(task.definition().inputs(), leading::contains)
                                .keySet(),
                        this::isOver,
                        node,
                        "holds other input back until stores " + stores
                                + " have the rows of their fill, because streams look them up")));
    }
}
