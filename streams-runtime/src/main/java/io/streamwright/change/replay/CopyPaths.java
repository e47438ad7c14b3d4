package io.streamwright.change.replay;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.Maps;
import com.google.common.collect.Sets;
import io.streamwright.dsl.operator.SinkValues;
import io.streamwright.log.LogTopics;
import io.streamwright.sink.MirrorSink;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.CallSite;
import io.streamwright.topology.Flow;
import io.streamwright.topology.ProcessorNode;
import io.streamwright.topology.SinkDefinition;
import io.streamwright.topology.SinkNode;
import io.streamwright.topology.SinkTopic;
import io.streamwright.topology.SourceNode;
import io.streamwright.topology.TopicRef;
import io.streamwright.topology.TopologyNode;
import io.streamwright.topology.ValueStep;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.TopicConfig;

/**
 * Finds the copies of a replayed record. A copy is an output that the record reaches without passing a table, and in which only the last
 * record of a key counts, because an input of the record is compacted, or the output is compacted, a database's mirror or the topic of a global store.
 *
 * <p><b>Rule: a replay writes to a copy unasked only if no newer record can have the same key there.</b> A newer record is a later one of its
 * key in its own topic, or one of the {@link CompetingRecords}. The first kind proves that the record is superseded in two cases: the topic
 * has the rows of one compacted input, or each of its records reaches a compacted output with its key. The record is then kept from the copy,
 * unless a store or another output would miss it. Any other newer record leaves a doubt, and the replay is {@link ReplayState#UNORDERED}.
 *
 * <p>Thread-safe.
 */
final class CopyPaths {
    /** The methods whose operators forward each record that has a key, unchanged. */
    private static final Set<String> PASSING = Set.of("repartition", "merge");

    /** The methods whose operators forward a record at most once, and with its key. */
    private static final Set<String> COPYING = Set.of(
            "repartition",
            "merge",
            "peek",
            "filter",
            "filterNot",
            "mapValues",
            "split",
            "branch",
            "defaultBranch",
            "delay",
            "distinct",
            "mapValuesAsync",
            "mapValuesBlocking",
            "mapValuesInBatches");

    /** Those among them and among the lookups that drop no record. */
    private static final Set<String> KEEPING =
            Set.of("delay", "leftJoin", "mapValuesAsync", "mapValuesBlocking", "mapValuesInBatches");

    private static final Set<String> JOINS = Set.of("join", "leftJoin", "outerJoin");

    private final Blueprint topology;
    private final Flow flow;
    private final Map<String, TopologyNode> nodes = new HashMap<>();
    private final Map<String, String> methods = new HashMap<>();
    private final Map<Start, Set<String>> exits = new ConcurrentHashMap<>();

    /**
     * Where a replay begins.
     *
     * @param source the node that reads the topic
     * @param node the source, or the operator in whose store the record has waited
     * @param call the call from which it continues, if it does
     */
    record Start(String topic, String source, String node, Optional<String> call) {}

    /**
     * The exits through which a record leaves its task for its copies. An exit is a sink, or an operator that forwards later. Behind it a
     * record cannot be told from others.
     *
     * @param gates those that must not get the record if its key has a later one
     * @param doubtful those for which such a record proves nothing, or which lead to other uses too
     * @param competitors the other records that may have its key in a copy
     */
    record Copies(Set<String> gates, Set<String> doubtful, Set<Competitor> competitors) {
        static final Copies NONE = new Copies(Set.of(), Set.of(), Set.of());

        boolean isEmpty() {
            return gates.isEmpty() && doubtful.isEmpty();
        }
    }

    /** The records of a topic that compete with a replayed one: all, or those with its key. */
    record Competitor(String topic, boolean isOfAnyKey) {}

    CopyPaths(Blueprint topology) {
        this.topology = topology;
        this.flow = Flow.throughAllTopics(topology);
        topology.subTopologies().forEach(part -> {
            part.nodes().forEach(node -> nodes.put(node.name(), node));
            methods.putAll(Maps.transformValues(part.callSites(), CallSite::method));
        });
    }

    /** Returns whether a topic is known to be compacted. Blocks. */
    static boolean isCompacted(LogTopics topics, String topic) {
        return topics.describe(topic)
                .map(spec -> spec.config().getOrDefault(TopicConfig.CLEANUP_POLICY_CONFIG, ""))
                .filter(policy -> policy.contains(TopicConfig.CLEANUP_POLICY_COMPACT))
                .isPresent();
    }

    /** Returns false if a record has no copies, whatever the settings of the topics are. */
    boolean mayHaveCopies(Start start) {
        return exitsOf(start).stream()
                .anyMatch(
                        exit -> keepsNothingBehind(exit) || !outputsBehind(exit).isEmpty());
    }

    /** Looks up the settings of a record's topics. Blocks. */
    Copies copiesOf(Start start, LogTopics topics) {
        List<String> inputs = inputsOf(start, topics);
        boolean hasRows = inputs.stream().anyMatch(input -> isCompacted(topics, input));
        boolean hasOnlyRows = hasRows && hasOnlyRows(start, topics);
        Set<String> toStart = way(start.source(), Set.of(start.node()));
        boolean hasInputKey = !toStart.isEmpty() && toStart.stream().allMatch(this::keepsKeys);

        Set<String> gates = new HashSet<>();
        Set<String> doubtful = new HashSet<>();
        Set<Competitor> competitors = new HashSet<>();
        for (String exit : exitsOf(start)) {
            List<SinkNode> outputs = outputsBehind(exit);
            List<SinkNode> copies = outputs.stream()
                    .filter(sink -> hasRows || keepsLastRecords(sink, topics))
                    .toList();
            Set<String> way = Sets.union(way(start.source(), Set.of(exit)), flow.from(exit));
            // Without an output, an exit leads to the user's own effects, which may keep a copy too.
            boolean isReplaced = outputs.isEmpty()
                    ? hasOnlyRows && start.node().equals(start.source())
                    : hasOnlyRows
                            || (outputs.stream().allMatch(sink -> keepsLastRecords(sink, topics))
                                    && way.stream().allMatch(this::forwardsEachRecord));
            if (isReplaced && hasInputKey && keepsNothingBehind(exit) && isReachedWithoutState(exit, start)) {
                gates.add(exit);
            } else if (!copies.isEmpty()) {
                doubtful.add(exit);
            }
            copies.forEach(sink -> competitors.addAll(competitorsIn(sink, start, topics)));
        }
        return new Copies(gates, doubtful, competitors);
    }

    /** Returns whether a record's topic has the rows of one compacted input, so that a later record replaces it even where that is dropped. Blocks. */
    boolean hasOnlyRows(Start start, LogTopics topics) {
        List<String> inputs = inputsOf(start, topics);
        return inputs.size() == 1 && copiesOneInput(start.source()) && isCompacted(topics, inputs.getFirst());
    }

    private Set<String> exitsOf(Start start) {
        return exits.computeIfAbsent(
                start,
                _ -> start.call()
                        .map(Set::of)
                        .orElseGet(() -> flow.from(start.node(), name -> !isTable(name) && !isExit(name)).stream()
                                .filter(name -> isExit(name) && !isTable(name) && !name.equals(start.node()))
                                .collect(Collectors.toSet())));
    }

    /** Returns the sinks that an exit reaches as a stream, and that write a topic of the user or for a database. */
    private List<SinkNode> outputsBehind(String exit) {
        Set<String> reached = flow.from(exit, name -> !isTable(name));
        return topology.sinks().stream()
                .filter(sink -> reached.contains(sink.name()))
                .filter(sink -> sink.topic().stream()
                        .allMatch(topic -> !topic.internal() || topic.name().endsWith(SinkDefinition.TOPIC_SUFFIX)))
                .toList();
    }

    private boolean keepsLastRecords(SinkNode sink, LogTopics topics) {
        return topology.outputsOf(Set.of(sink.name())).stream().anyMatch(topic -> isCompacted(topics, topic))
                || topology.sources().stream().anyMatch(reader -> readsForMirror(reader, sink))
                || topology.globals().stream()
                        .flatMap(global -> global.sources().stream())
                        .anyMatch(reader -> sink.topic().filter(reader::reads).isPresent());
    }

    private boolean readsForMirror(SourceNode reader, SinkNode writer) {
        return writer.topic().filter(reader::reads).isPresent()
                && reader.valueDeserializer() instanceof SinkValues(var sinks)
                && sinks.stream()
                        .filter(sink ->
                                sinks.size() == 1 || writer.name().equals(SinkTopic.sharedWriterOf(sink.name())))
                        .anyMatch(sink -> sink.sink() instanceof MirrorSink);
    }

    /** Returns the user's topics from which a record may stem. A store need not know that of a record which has waited in it. */
    private List<String> inputsOf(Start start, LogTopics topics) {
        return sourcesBefore(Set.of(start.node()))
                .flatMap(source -> source.name().equals(start.node()) && source.reads(TopicRef.external(start.topic()))
                        ? Stream.of(start.topic())
                        : inputsOf(source, topics))
                .toList();
    }

    private static Stream<String> inputsOf(SourceNode source, LogTopics topics) {
        return source.pattern().isPresent()
                ? topics.names().stream().filter(source::matches)
                : source.topics().stream().filter(topic -> !topic.internal()).map(TopicRef::name);
    }

    /** Returns whether each record before a source reaches it at most once, and with its key. */
    private boolean copiesOneInput(String source) {
        Set<String> before = flow.to(Set.of(source));
        return before.stream()
                .map(this::node)
                .allMatch(node -> node.parents().size() <= 1
                        && (!(node instanceof SourceNode reader) || writersOf(reader) <= 1)
                        && (!(node instanceof ProcessorNode)
                                || COPYING.contains(methodOf(node.name()))
                                || (JOINS.contains(methodOf(node.name())) && keepsNothing(node.name()))));
    }

    private long writersOf(SourceNode source) {
        return topology.sinks().stream()
                .filter(sink -> sink.topic()
                        .filter(TopicRef::internal)
                        .filter(source::reads)
                        .isPresent())
                .count();
    }

    /** A table may lead to the exit too. Its updates are current, and pass a gate. */
    private boolean isReachedWithoutState(String exit, Start start) {
        Set<String> asStream = flow.from(start.source(), name -> !isTable(name));
        return asStream.contains(exit)
                && Sets.intersection(asStream, flow.to(Set.of(exit))).stream()
                        .allMatch(name -> isTable(name) || keepsNothing(name));
    }

    /** Returns the records that may get a record's key in the topic of a sink. */
    private Set<Competitor> competitorsIn(SinkNode copy, Start start, LogTopics topics) {
        Set<String> writers = topology.sinks().stream()
                .filter(sink -> sink.equals(copy)
                        || (sink.topic().isPresent() && sink.topic().equals(copy.topic())))
                .map(SinkNode::name)
                .collect(Collectors.toSet());
        var own = (SourceNode) node(start.source());
        boolean keepsKey = way(own.name(), writers).stream().allMatch(this::keepsKeys);
        Set<Competitor> competitors = new HashSet<>();
        competitors.add(new Competitor(start.topic(), /* isOfAnyKey= */ !keepsKey));
        // The records that pass its source are in the topics of that source.
        sourcesBefore(writers)
                .filter(source -> source.equals(own)
                        || !Sets.intersection(flow.from(source.name(), name -> !name.equals(own.name())), writers)
                                .isEmpty())
                .forEach(source -> {
                    boolean sharesKeys = keepsKey
                            && keyTypeOf(source).equals(keyTypeOf(own))
                            && way(source.name(), writers).stream().allMatch(this::keepsKeys);
                    inputsOf(source, topics)
                            .filter(topic -> !topic.equals(start.topic()))
                            .forEach(topic -> competitors.add(new Competitor(topic, !sharesKeys)));
                });
        return competitors;
    }

    private static Optional<Class<?>> keyTypeOf(SourceNode source) {
        return Optional.ofNullable(source.keyDeserializer()).map(Object::getClass);
    }

    private Stream<SourceNode> sourcesBefore(Set<String> ends) {
        Set<String> before = flow.to(ends);
        return topology.sources().stream().filter(source -> before.contains(source.name()));
    }

    /** Returns the nodes between one and some others, including the ends. */
    private Set<String> way(String first, Set<String> ends) {
        return Sets.intersection(flow.from(first), flow.to(ends));
    }

    /** Returns the user's processors before the exits of a source, which may hold a record until the commit. */
    Set<String> userCodeBehind(String source) {
        return flow.from(source, name -> keepsNothing(name) && !isExit(name)).stream()
                .filter(name -> keepsNothing(name)
                        && node(name) instanceof ProcessorNode processor
                        && !processor.work().isBuiltIn())
                .collect(Collectors.toSet());
    }

    private boolean isExit(String name) {
        return node(name) instanceof SinkNode || forwardsLater(name);
    }

    private boolean forwardsLater(String name) {
        return node(name) instanceof ProcessorNode processor
                && processor.work().delay().isPresent();
    }

    private boolean keepsNothingBehind(String exit) {
        return flow.from(exit).stream().allMatch(this::keepsNothing);
    }

    /** A join with a table has only that table's stores. */
    private boolean keepsNothing(String name) {
        return !isTable(name)
                && (!(node(name) instanceof ProcessorNode processor)
                        || forwardsLater(name)
                        || processor.stores().isEmpty()
                        || (processor.work().isBuiltIn()
                                && processor.stores().stream()
                                        .allMatch(store ->
                                                topology.tables().ofStore(store).isPresent())));
    }

    /** Returns whether a node forwards each record with the key that it had. */
    boolean keepsKeys(String name) {
        return !(node(name) instanceof ProcessorNode processor)
                || processor.work() instanceof ProcessorNode.FixedKey
                || (!isTable(name)
                        && (COPYING.contains(methodOf(name))
                                || JOINS.contains(methodOf(name))
                                || methodOf(name).startsWith("flatMapValues")));
    }

    /** Returns whether a node forwards a record with the same key for each one that it gets. */
    boolean passesEachKey(String name) {
        return forwardsEachRecord(name) || (KEEPING.contains(methodOf(name)) && keepsKeys(name));
    }

    private boolean forwardsEachRecord(String name) {
        return !(node(name) instanceof ProcessorNode processor)
                || PASSING.contains(methodOf(name))
                || (processor.work() instanceof ProcessorNode.FixedKey work
                        && work.isBuiltIn()
                        && work.unwrapped().get() instanceof ValueStep<?, ?, ?> step
                        && step.forwardsEachRecord());
    }

    private boolean isTable(String name) {
        return topology.tables().ofNode(name) != null;
    }

    private String methodOf(String name) {
        return methods.getOrDefault(name, "");
    }

    private TopologyNode node(String name) {
        return requireNonNull(nodes.get(name));
    }
}
