package io.streamwright.task.graph;

import com.google.common.collect.LinkedHashMultimap;
import com.google.common.collect.SetMultimap;
import io.streamwright.errors.ProductionExceptionHandler.SerializationExceptionOrigin;
import io.streamwright.errors.StreamsException;
import io.streamwright.metrics.MetricGroup;
import io.streamwright.processor.FailOnInvalidTimestamp;
import io.streamwright.processor.LogAndSkipOnInvalidTimestamp;
import io.streamwright.processor.StreamPartitioner;
import io.streamwright.processor.TimestampExtractor;
import io.streamwright.processor.UsePartitionTimeOnInvalidTimestamp;
import io.streamwright.settings.Strictness;
import io.streamwright.task.fault.RecordFaults;
import io.streamwright.task.fault.Suspects;
import io.streamwright.task.input.InputQueue;
import io.streamwright.task.input.InputSource;
import io.streamwright.task.output.Output;
import io.streamwright.topology.PartitionKeySerializer;
import io.streamwright.topology.ProcessorNode;
import io.streamwright.topology.SinkNode;
import io.streamwright.topology.SourceNode;
import io.streamwright.topology.SubTopology;
import io.streamwright.topology.TopicRef;
import io.streamwright.topology.TopologyNode;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/**
 * One task's running instance of a sub-topology.
 *
 * <p>Confined to the task's thread.
 */
public final class ProcessorGraph {
    /** Extractors that return a valid record timestamp unchanged. */
    private static final Set<Class<?>> TAKE_RECORD_TIMESTAMP = Set.of(
            FailOnInvalidTimestamp.class, LogAndSkipOnInvalidTimestamp.class, UsePartitionTimeOnInvalidTimestamp.class);

    /** Code may receive the writes of its own {@code close()} for ever. */
    private static final int CLOSING_ROUNDS = 3;

    private final Map<String, GraphNode> nodes = new LinkedHashMap<>();
    private final Set<String> outputTopics = new LinkedHashSet<>();
    private final SubTopology subTopology;
    private final TaskContext task;
    private final Output output;
    private final RecordFaults faults;
    private final TableWrites tables;
    private final boolean restores;

    /**
     * Builds the graph. Its processors are created by {@link #init}.
     *
     * @param defaultExtractor used by sources without their own extractor
     * @param restores whether it gets only records that a task has processed before
     */
    public ProcessorGraph(
            SubTopology subTopology,
            TaskContext task,
            Output output,
            RecordFaults faults,
            TimestampExtractor defaultExtractor,
            boolean restores) {
        this.restores = restores;
        this.subTopology = subTopology;
        this.task = task;
        this.output = output;
        this.faults = faults;
        this.tables = new TableWrites(task, nodes.values());
        for (TopologyNode node : subTopology.nodes()) {
            nodes.put(
                    node.name(),
                    switch (node) {
                        case SourceNode source -> sourceStep(source, defaultExtractor);
                        case ProcessorNode processor -> new ProcessorStep(processor, task, faults, nodes);
                        case SinkNode sink -> sinkStep(sink);
                    });
        }
        SetMultimap<String, GraphNode> children = LinkedHashMultimap.create();
        subTopology.nodes().forEach(node -> node.parents().forEach(parent -> children.put(parent, child(node.name()))));
        nodes.forEach((name, node) -> node.connect(List.copyOf(children.get(name))));
    }

    private GraphNode child(String name) {
        GraphNode node = nodes.get(name);
        if (node == null) {
            throw new IllegalArgumentException(
                    "no node " + name + " in the graph of " + task.environment().taskId());
        }
        return node;
    }

    public TableWrites tables() {
        return tables;
    }

    public Suspects.Nodes counters() {
        return (node, control) -> child(node).count(control);
    }

    public NodeCalls calls() {
        return new NodeCalls(nodes, task, faults, this::input);
    }

    public InputSource source(String name) {
        return (SourceStep) child(name);
    }

    /** Adds the metrics of each node, and of the topics that the sources read through the given queues. */
    public void publishMetrics(MetricGroup taskMetrics, Collection<InputQueue> queues) {
        Set<String> buffers = new HashSet<>(task.stores().suppressionBuffers());
        for (GraphNode node : nodes.values()) {
            MetricGroup group = taskMetrics.child("stream-processor-node-metrics", "processor-node-id", node.name());
            node.publishMetrics(group);
            if (group.isDetailed()) {
                node.publishDetails(group);
            }
            // Later nodes with the same buffer only look up the suppressed table.
            if (node instanceof ProcessorStep processor && buffers.removeAll(processor.stores())) {
                group.totalAndRate("suppression-emit", "updates that left the buffer", processor::forwarded);
            }
            for (InputQueue queue : queues) {
                if (node.equals(queue.node())) {
                    MetricGroup topic = group.child(
                            SinkStep.TOPIC_METRICS, "topic", queue.partition().topic());
                    topic.total("records-consumed", "records read from the topic", queue::addedRecords);
                    topic.total("bytes-consumed", "bytes read from the topic", queue::addedPayloadBytes);
                }
            }
        }
    }

    /**
     * Checks the output topics, to fail before the first record, then creates all processors, parents before children.
     *
     * @throws KafkaException if an output topic is missing or invalid
     * @throws io.streamwright.transaction.LogCallFailedException if a topic lookup fails
     */
    public void init() {
        for (String topic : outputTopics) {
            KafkaException refusal = output.topic(topic).lookUp();
            if (refusal != null) {
                throw refusal;
            }
        }
        task.cursor().enterWithoutRecord(task.workTimeMs());
        nodes.values().forEach(node -> node.followsTime = node.time().needsRecords());
        tables.open();
        PostponingOperators.attachTo(List.copyOf(nodes.values()), subTopology, faults);
    }

    /** Like {@link #emitPending}, but each node first advances its event time and forwards the results that are then due. */
    public void advanceTime() {
        task.cursor().enterWithoutRecord(task.workTimeMs());
        tables.flush(() -> {
            for (GraphNode node : nodes.values()) {
                node.advanceTime();
                node.emitPending();
            }
        });
    }

    /** Makes each node forward its cached table updates before a commit, parents before children. */
    public void emitPending() {
        task.cursor().enterWithoutRecord(task.workTimeMs());
        tables.flush(() -> nodes.values().forEach(GraphNode::emitPending));
    }

    /** Forwards cached table updates ahead of the commit, parents before children. */
    public void flushCaches() {
        task.cursor().enterWithoutRecord(task.workTimeMs());
        nodes.values().forEach(GraphNode::flushCache);
    }

    public void prefetchCaches(int[] keyHashes) {
        nodes.values().forEach(node -> node.prefetchCache(keyHashes));
    }

    /**
     * Closes all user code within the open transaction, parents first, so that what it forwards and writes commits with it. A write to a
     * table can reach code that is closed already. A new instance then takes it, and is closed in the next round. Operators join in the
     * second round, since a wrapper's decorator cannot be replaced.
     */
    public void finish() {
        task.punctuations().keepDueTimes();
        for (int round = 0; round < CLOSING_ROUNDS; round++) {
            for (GraphNode node : nodes.values()) {
                task.cursor().enterWithoutRecord(task.workTimeMs());
                node.emitPending();
                if (round > 0 || !node.time().isBuiltIn()) {
                    node.finish();
                }
                tables.forwardAll();
            }
        }
    }

    /** Returns whether closing it runs user code. */
    public boolean hasUserCode() {
        return nodes.values().stream().anyMatch(node -> node.hasUserCode);
    }

    /** Closes all processors, then throws the first failure with the others suppressed. */
    public void close() {
        tables.close();
        RuntimeException failure = null;
        for (GraphNode node : nodes.values()) {
            try {
                node.close();
            } catch (Throwable e) {
                StreamsException named = node.failureToClose(task.environment().taskId(), e);
                if (failure == null) {
                    failure = named;
                } else {
                    failure.addSuppressed(named);
                }
            }
        }
        if (failure != null) {
            throw failure;
        }
    }

    private GraphNode sourceStep(SourceNode node, TimestampExtractor defaultExtractor) {
        TimestampExtractor extractor = node.timestampExtractor() == null ? defaultExtractor : node.timestampExtractor();
        return new SourceStep(
                node.name(),
                task,
                faults,
                input("key", node),
                input("value", node),
                extractor,
                TAKE_RECORD_TIMESTAMP.contains(extractor.getClass()),
                task.futureTimestamps(node));
    }

    private GraphNode sinkStep(SinkNode node) {
        // Any other topic need not exist before its first record.
        if (node.target() instanceof SinkNode.FixedTopic fixed
                && (isInternal(node) || task.environment().strictness() == Strictness.STRICT)) {
            outputTopics.add(fixed.topic().resolve(task.environment().applicationId()));
        }
        return new SinkStep(
                node.name(),
                task,
                node.target(),
                output(SerializationExceptionOrigin.KEY, node, node.keySerializer()),
                output(SerializationExceptionOrigin.VALUE, node, node.valueSerializer()),
                partitioner(node),
                output,
                faults);
    }

    @SuppressWarnings("unchecked") // the graph is untyped; types are checked when the topology is built
    private static @Nullable StreamPartitioner<@Nullable Object, @Nullable Object> partitioner(SinkNode node) {
        if (node.partitioner() == null && node.keySerializer() instanceof PartitionKeySerializer part) {
            return new PartKeyPartitioner(part);
        }
        return (StreamPartitioner<@Nullable Object, @Nullable Object>) node.partitioner();
    }

    private InputFormat input(String part, SourceNode node) {
        Deserializer<?> given = part.equals("key") ? node.keyDeserializer() : node.valueDeserializer();
        boolean isInput = !restores && node.topics().stream().noneMatch(TopicRef::internal);
        if (given == null) {
            return new InputFormat(part, defaultSide(node.name(), part, Serde::deserializer), true, isInput);
        }
        task.environment().supplyDefaults(given);
        return new InputFormat(part, given, false, isInput);
    }

    @SuppressWarnings("unchecked") // as above
    private OutputFormat output(SerializationExceptionOrigin origin, SinkNode node, @Nullable Serializer<?> given) {
        String part = origin == SerializationExceptionOrigin.KEY ? "key" : "value";
        if (given != null) {
            task.environment().supplyDefaults(given);
        }
        return new OutputFormat(
                origin,
                (Serializer<Object>)
                        (given == null ? this.<Serializer<?>>defaultSide(node.name(), part, Serde::serializer) : given),
                given == null,
                isInternal(node)
                        ? "where the stream is grouped, joined or repartitioned, by Grouped.with, Joined.with,"
                                + " StreamJoined.with or Repartitioned.with"
                        : "at the sink, by Produced.with");
    }

    private static boolean isInternal(SinkNode node) {
        return node.target() instanceof SinkNode.FixedTopic fixed
                && fixed.topic().internal();
    }

    /** Returns the default serializer or deserializer. A serde may lack one that no record needs. */
    private <T> T defaultSide(String node, String part, Function<Serde<?>, T> side) {
        T found = side.apply(required(node, part));
        if (found != null) {
            return found;
        }
        var missing =
                new StreamsException("default." + part + ".serde has a null serializer or deserializer, which node "
                        + node + " needs: complete the serde, or give the node another");
        task.environment().strictness().reject(missing);
        return side.apply(new MissingSerde(missing));
    }

    private Serde<?> required(String node, String part) {
        return task.environment()
                .newDefault(part)
                .orElseThrow(() -> new StreamsException(
                        "node " + node + " has no " + part + " serde and no default." + part + ".serde is configured"));
    }
}
