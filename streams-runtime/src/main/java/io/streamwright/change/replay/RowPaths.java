package io.streamwright.change.replay;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.ImmutableList;
import com.google.common.collect.ImmutableMap;
import com.google.common.collect.ImmutableSet;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Streams;
import com.google.common.graph.Traverser;
import io.streamwright.dsl.operator.SinkValues;
import io.streamwright.log.client.DeadLetterHeaders;
import io.streamwright.sink.MirrorSink;
import io.streamwright.state.spec.RecordBufferSpec;
import io.streamwright.state.spec.SpecifiedStoreBuilder;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.ProcessorNode;
import io.streamwright.topology.SinkNode;
import io.streamwright.topology.SinkTopic;
import io.streamwright.topology.SourceNode;
import io.streamwright.topology.TableOperator;
import io.streamwright.topology.TableOperator.Kind;
import io.streamwright.topology.TopologyNode;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Finds the tables in which a record replaces a row, as opposed to those that aggregate it. Thread-safe. */
final class RowPaths {
    private static final Map<String, String> ORDERED = Map.of(DeadLetterHeaders.ROW, DeadLetterHeaders.ORDERED);

    private final Blueprint topology;
    private final CopyPaths steps;
    private final Map<String, TopologyNode> nodes = new HashMap<>();
    private final ListMultimap<String, String> children = ArrayListMultimap.create();
    private final Map<String, Map<String, String>> descriptions = new ConcurrentHashMap<>();
    private final Map<String, List<String>> stateful = new ConcurrentHashMap<>();
    private final Set<String> keepers = new HashSet<>();
    private final Set<String> streamsOfTables;

    /**
     * The way from a node to such tables.
     *
     * @param gates the nodes of the task that must not get an outdated row; empty if there is no such table
     * @param userCode the user's processors before the gates, which may hold a record until the commit
     * @param isOrdered whether the tables get their keys, and the order of their rows, from the node's partition alone
     * @param hasOtherUses whether the record also has effects that do not pass a gate
     * @param stores the stores in which it replaces a row, each with whether the table is derived from another
     */
    record Path(
            Set<String> gates,
            Set<String> userCode,
            boolean isOrdered,
            boolean hasOtherUses,
            Map<String, Boolean> stores) {}

    /**
     * The way on which an outdated row still affects the tables that it is kept from.
     *
     * @param stores those of the aggregations and user's processors that get the row, and whose results reach a gate
     * @param tables the stores of the tables that those results reach through a gate
     * @param outputs the topics that they reach through a gate
     */
    record Bypass(List<String> stores, List<String> tables, List<String> outputs) {}

    RowPaths(Blueprint topology, CopyPaths steps) {
        this.topology = topology;
        this.steps = steps;
        topology.subTopologies().forEach(part -> part.nodes().forEach(node -> nodes.put(node.name(), node)));
        for (TopologyNode node : nodes.values()) {
            node.parents().forEach(parent -> children.put(parent, node.name()));
            if (node instanceof SourceNode source) {
                writersOf(source).forEach(sink -> children.put(sink, source.name()));
            }
        }
        topology.tables().all().stream()
                .filter(table -> table.kind() == Kind.SOURCE || table.kind() == Kind.TO_TABLE)
                .forEach(table -> keepers.add(table.node()));
        topology.stores().values().forEach(store -> store.restoredThrough().ifPresent(keepers::add));
        streamsOfTables = topology.tables().all().stream()
                .filter(table -> table.kind() == Kind.TO_STREAM)
                .map(TableOperator::node)
                .collect(ImmutableSet.toImmutableSet());
    }

    /** Returns the headers for the dead letters of a source. Takes the record's sink if the source reads a topic that sinks share. */
    Map<String, String> describe(String source, Optional<String> sharingSink) {
        var reader = (SourceNode) node(source);
        if (!(reader.valueDeserializer() instanceof SinkValues values)) {
            return descriptions.computeIfAbsent(source, this::describeTables);
        }
        boolean isMirror = values.sinks().stream()
                .anyMatch(sink -> sink.sink() instanceof MirrorSink
                        && sharingSink.orElse(sink.name()).equals(sink.name()));
        boolean isOfTable = writersOf(reader)
                .filter(writer -> sharingSink
                        .map(SinkTopic::sharedWriterOf)
                        .orElse(writer)
                        .equals(writer))
                .flatMap(this::upTo)
                .anyMatch(this::isTable);
        return isMirror || isOfTable ? ORDERED : Map.of();
    }

    private Map<String, String> describeTables(String source) {
        if (!aggregationsOf(source).isEmpty()) {
            return Map.of();
        }
        Path path = replacedFrom(source, /* hasOnlyRows= */ false);
        if (!path.isOrdered) {
            return Map.of(DeadLetterHeaders.ROW, DeadLetterHeaders.UNORDERED);
        }
        return path.gates.isEmpty() || path.hasOtherUses ? Map.of() : ORDERED;
    }

    /** Returns the store of each node that aggregates the regrouped table of a source. */
    Map<String, String> aggregationsOf(String source) {
        return children.get(source).stream()
                .flatMap(child -> Stream.ofNullable(topology.tables().ofNode(child)))
                .filter(table -> table.kind() == Kind.AGGREGATION)
                .collect(ImmutableMap.toImmutableMap(
                        TableOperator::node, table -> table.store().orElseThrow()));
    }

    Path from(String start) {
        Set<String> gates = new HashSet<>();
        Set<String> userCode = new HashSet<>();
        boolean hasOtherUses = false;
        for (String name : upToGates(start)) {
            if (isGate(name)) {
                gates.add(name);
            } else {
                boolean leadsToTable = !keepersBehind(name).isEmpty();
                hasOtherUses |= !leadsToTable || !storesOf(name).isEmpty();
                if (leadsToTable && isOfUser(name)) {
                    userCode.add(name);
                }
            }
        }
        return new Path(
                gates,
                userCode,
                keepersBehind(start).stream().allMatch(keeper -> isOnlyInput(start, keeper)),
                hasOtherUses,
                rowStoresBehind(start));
    }

    /**
     * Like {@link #from}, with only the gates of the tables in which a later record of its key has certainly replaced a record. Behind a new
     * key it may have another row, and behind a filter of events none.
     *
     * @param hasOnlyRows see {@link CopyPaths#hasOnlyRows}
     */
    Path replacedFrom(String start, boolean hasOnlyRows) {
        Path path = from(start);
        Set<String> gates = new HashSet<>(path.gates);
        for (String step : behind(start, this::isTable)) {
            boolean replaces = hasOnlyRows ? steps.keepsKeys(step) : steps.passesEachKey(step);
            if (!replaces && !keepersBehind(step).isEmpty()) {
                gates.removeIf(gate -> leadsTo(step, gate) || leadsTo(gate, step));
            }
        }
        return new Path(
                gates, path.userCode, path.isOrdered, path.hasOtherUses || !gates.equals(path.gates), path.stores);
    }

    private boolean leadsTo(String first, String last) {
        return first.equals(last)
                || (!isTable(first) && behind(first, this::isTable).contains(last));
    }

    Optional<Bypass> bypassFrom(String start) {
        List<String> way = upToGates(start);
        Set<String> stores = new TreeSet<>();
        Set<String> reached = new HashSet<>();
        for (String name : way) {
            if (!isGate(name)
                    && (isTable(name) || isOfUser(name))
                    && !storesOf(name).isEmpty()) {
                for (String gate : behind(name, _ -> false)) {
                    if (way.contains(gate) && isGate(gate)) {
                        stores.addAll(storesOf(name));
                        reached.add(gate);
                        reached.addAll(behind(gate, _ -> false));
                    }
                }
            }
        }
        List<String> tables = topology.tables().all().stream()
                .filter(table -> reached.contains(table.node()))
                .flatMap(table -> table.store().stream())
                .sorted()
                .toList();
        return stores.isEmpty()
                ? Optional.empty()
                : Optional.of(new Bypass(List.copyOf(stores), tables, topology.outputsOf(reached)));
    }

    /** Returns the nodes of its task that a node's records reach as a stream, up to and including the gates. */
    private List<String> upToGates(String start) {
        return behind(start, next -> isGate(next) || isTable(next) || node(next) instanceof SinkNode);
    }

    private Map<String, Boolean> rowStoresBehind(String start) {
        Map<String, Boolean> stores = new HashMap<>();
        Predicate<TableOperator> keepsKeys = table -> table.kind() != Kind.AGGREGATION;
        for (String keeper : keepersBehind(start)) {
            TableOperator table = topology.tables().ofNode(keeper);
            if (table != null) {
                topology.tables().behind(table, keepsKeys).stream()
                        .filter(keepsKeys)
                        .flatMap(derived -> derived.store().stream())
                        .forEach(store -> stores.put(store, true));
            }
            storesOf(keeper).forEach(store -> stores.put(store, false));
        }
        return stores;
    }

    /** Returns the stores that a node's records reach as a stream, and whose rows can depend on their order. */
    List<String> statefulBehind(String start) {
        return stateful.computeIfAbsent(
                start,
                _ -> behind(start, this::isTable).stream()
                        .filter(name -> isTable(name)
                                ? requireNonNull(topology.tables().ofNode(name)).kind() == Kind.OF_STREAM
                                : !keepers.contains(name) && isOfUser(name))
                        .flatMap(name -> isTable(name)
                                ? requireNonNull(topology.tables().ofNode(name)).store().stream()
                                : storesOf(name).stream())
                        .distinct()
                        .sorted()
                        .toList());
    }

    /** Returns the nodes that turn the updates of a table into a stream. */
    Set<String> streamsOfTables() {
        return streamsOfTables;
    }

    /** Returns whether a node gets the updates of a table as a stream. */
    boolean isInStreamOfTable(String name) {
        return streamsOfTables.stream()
                .anyMatch(stream -> behind(stream, this::isTable).contains(name));
    }

    /** Returns the topics that a node's records reach as a stream. */
    List<String> outputsBehind(String start) {
        return topology.outputsOf(Set.copyOf(behind(start, this::isTable)));
    }

    /** Returns the stores in which a node's records can have other keys: those behind a topic, and those of the user's processors. */
    List<String> rekeyedBehind(String start) {
        Set<String> local = Set.copyOf(behind(start, name -> node(name) instanceof SinkNode));
        return behind(start, _ -> false).stream()
                .filter(name -> !local.contains(name) || isOfUser(name))
                .flatMap(name -> storesOf(name).stream())
                .distinct()
                .sorted()
                .toList();
    }

    private boolean isOfUser(String name) {
        return !isTable(name)
                && node(name) instanceof ProcessorNode processor
                && !processor.work().isBuiltIn();
    }

    /** A record cannot be told from others once it has passed a topic or a buffer. */
    private boolean isGate(String name) {
        boolean forwardsLater = !(node(name) instanceof ProcessorNode processor)
                || processor.work().delay().isPresent()
                || processor.stores().stream().anyMatch(this::isJoinBuffer);
        return keepers.contains(name) || (forwardsLater && !keepersBehind(name).isEmpty());
    }

    private boolean isJoinBuffer(String store) {
        return requireNonNull(topology.stores().get(store)).builder() instanceof SpecifiedStoreBuilder<?> builtIn
                && builtIn.spec() instanceof RecordBufferSpec;
    }

    private boolean isOnlyInput(String start, String keeper) {
        return upTo(keeper)
                .map(this::node)
                .allMatch(node -> !(node instanceof SourceNode source)
                        || (source.name().equals(start) && source.topics().size() == 1));
    }

    private List<String> keepersBehind(String name) {
        return isTable(name)
                ? List.of()
                : behind(name, this::isTable).stream().filter(keepers::contains).toList();
    }

    private List<String> behind(String start, Predicate<String> isLast) {
        return ImmutableList.copyOf(
                Traverser.<String>forGraph(name -> isLast.test(name) ? List.of() : children.get(name))
                        .breadthFirst(children.get(start)));
    }

    private Stream<String> upTo(String last) {
        return Streams.stream(
                Traverser.<String>forGraph(name -> node(name).parents()).breadthFirst(last));
    }

    private Stream<String> writersOf(SourceNode source) {
        return topology.sinks().stream()
                .filter(sink -> sink.topic().filter(source::reads).isPresent())
                .map(SinkNode::name);
    }

    private boolean isTable(String name) {
        return topology.tables().ofNode(name) != null;
    }

    private Set<String> storesOf(String name) {
        return node(name) instanceof ProcessorNode processor ? processor.stores() : Set.of();
    }

    private TopologyNode node(String name) {
        return requireNonNull(nodes.get(name));
    }
}
