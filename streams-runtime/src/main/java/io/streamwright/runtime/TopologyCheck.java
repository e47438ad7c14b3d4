package io.streamwright.runtime;

import com.google.common.collect.Iterables;
import com.google.common.graph.EndpointPair;
import com.google.common.graph.GraphBuilder;
import com.google.common.graph.MutableGraph;
import com.google.common.graph.Traverser;
import io.streamwright.StreamsConfig;
import io.streamwright.Topology;
import io.streamwright.errors.TopologyException;
import io.streamwright.settings.Strictness;
import io.streamwright.state.spec.SpecifiedStoreBuilder;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.DefaultSerdesAware;
import io.streamwright.topology.ProcessorNode;
import io.streamwright.topology.SinkNode;
import io.streamwright.topology.SourceNode;
import io.streamwright.topology.StoreNode;
import io.streamwright.topology.SubTopology;
import io.streamwright.topology.TableJoins;
import io.streamwright.topology.TopologyNode;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Validates a topology before any resource is opened. */
final class TopologyCheck {
    private static final Logger LOG = LoggerFactory.getLogger(TopologyCheck.class);

    private TopologyCheck() {}

    /**
     * Checks a topology against its configuration.
     *
     * @throws TopologyException if the topology has no source, reads {@code late.records.topic}, or, if strict, has nodes
     *     without a serde, all of which the message names
     */
    static void check(Blueprint blueprint, RuntimeSettings settings) {
        if (blueprint.subTopologies().isEmpty() && blueprint.globals().isEmpty()) {
            throw new TopologyException(
                    "the topology is empty: it reads no topic; add a source with StreamsBuilder.stream"
                            + " or Topology.addSource");
        }
        loops(blueprint).forEach(LOG::warn);
        refuseReadingLateRecords(
                blueprint, settings.applicationId(), settings.task().time().lateRecordsTopic());
        if (!settings.task().time().watermarks()) {
            blueprint.subTopologies().forEach(TopologyCheck::refuseLoadingBehindRepartition);
        }
        Serde<?> keySerde = settings.keySerde().get();
        Serde<?> valueSerde = settings.valueSerde().get();

        List<String> missing = new ArrayList<>();
        for (SubTopology part : blueprint.parts()) {
            for (TopologyNode node : part.nodes()) {
                String label = "node " + part.label(node.name());
                switch (node) {
                    case SourceNode source -> {
                        noteIfMissing(label, "key", source.keyDeserializer(), keySerde, missing);
                        noteIfMissing(label, "value", source.valueDeserializer(), valueSerde, missing);
                    }
                    case SinkNode sink -> {
                        noteIfMissing(label, "key", sink.keySerializer(), keySerde, missing);
                        noteIfMissing(label, "value", sink.valueSerializer(), valueSerde, missing);
                    }
                    case ProcessorNode _ -> {}
                }
            }
            for (String store : new TreeSet<>(part.stores())) {
                StoreNode node = Objects.requireNonNull(blueprint.stores().get(store));
                if (node.builder() instanceof SpecifiedStoreBuilder<?> builder) {
                    String label = "store " + store + " of " + firstUser(part, node);
                    noteIfMissing(label, "key", builder.spec().keySerde(), keySerde, missing);
                    noteIfMissing(label, "value", builder.spec().valueSerde(), valueSerde, missing);
                }
            }
        }
        if (!missing.isEmpty()) {
            settings.strictness()
                    .reject(new TopologyException("serdes are missing: " + String.join("; ", missing)
                            + ". Name them where the topology reads, writes, groups or stores (Consumed.with,"
                            + " Produced.with, Grouped.with, Materialized.with, StreamJoined.with, Repartitioned.with,"
                            + " which writeTo takes too), or set default.key.serde and default.value.serde"));
        }
    }

    private static void refuseLoadingBehindRepartition(SubTopology part) {
        for (TableJoins.Pair pair : part.tableJoins().waits()) {
            if (pair.loadsFirst() && pair.isRepartitioned()) {
                throw new TopologyException("source " + part.label(pair.table()) + " reads the repartitioned rows of a"
                        + " source with Consumed.withLoadFirst(), and only watermarks tell when they are complete:"
                        + " remove that option or watermarks.enabled=false");
            }
        }
    }

    private static void refuseReadingLateRecords(
            Blueprint blueprint, String applicationId, @Nullable String lateTopic) {
        if (lateTopic == null) {
            return;
        }
        for (SubTopology part : blueprint.parts()) {
            for (SourceNode source : part.sources()) {
                if (source.names(lateTopic, applicationId) || source.matches(lateTopic)) {
                    throw readsLateRecords(lateTopic, part.label(source.name()));
                }
            }
        }
        blueprint.storeRestoredFrom(lateTopic, applicationId).ifPresent(store -> {
            throw readsLateRecords(lateTopic, "store " + store.name());
        });
    }

    private static TopologyException readsLateRecords(String lateTopic, String reader) {
        return new TopologyException(
                StreamsConfig.LATE_RECORDS_TOPIC_CONFIG + "=" + lateTopic + " is also read by " + reader
                        + ", which would take late records for its own data: name a topic that this application does not read");
    }

    /**
     * Checks that stores and internal topics have explicit names, if the configuration requires them.
     *
     * @throws TopologyException listing all generated names
     */
    static void checkNames(Topology topology, StreamsConfig config) {
        if (config.getBoolean(StreamsConfig.ENSURE_EXPLICIT_INTERNAL_RESOURCE_NAMING_CONFIG)) {
            try {
                topology.graph().requireGivenNames();
            } catch (TopologyException generated) {
                Strictness.of(config.originals()).reject(generated); // Kafka Streams checks only with a TopologyConfig
            }
        }
    }

    /**
     * Finds cycles through topics: returns a warning for each sink whose records can flow back to it through a source
     * that reads its topic.
     */
    static List<String> loops(Blueprint blueprint) {
        MutableGraph<String> flow = GraphBuilder.directed().build();
        Map<SourceNode, String> sources = new LinkedHashMap<>();
        Map<SinkNode, String> sinks = new LinkedHashMap<>();
        for (SubTopology part : blueprint.subTopologies()) {
            part.nodes().forEach(node -> node.parents().forEach(parent -> flow.putEdge(parent, node.name())));
            part.sources().forEach(source -> sources.put(source, part.label(source.name())));
            part.sinks().forEach(sink -> sinks.put(sink, part.label(sink.name())));
        }

        Map<EndpointPair<String>, String> candidates = new LinkedHashMap<>();
        sinks.forEach((sink, writer) -> sources.forEach((source, reader) -> {
            if (sink.target() instanceof SinkNode.FixedTopic fixed && source.reads(fixed.topic())) {
                flow.putEdge(sink.name(), source.name());
                if (!fixed.topic().internal()) {
                    candidates.put(
                            EndpointPair.ordered(source.name(), sink.name()),
                            "topic " + fixed.topic().name() + " is written by " + writer + " and read by " + reader
                                    + ": records loop forever unless an operator in between drops them");
                }
            }
        }));
        candidates
                .keySet()
                .removeIf(path ->
                        !Iterables.contains(Traverser.forGraph(flow).breadthFirst(path.source()), path.target()));
        return List.copyOf(candidates.values());
    }

    private static String firstUser(SubTopology part, StoreNode store) {
        return part.nodes().stream()
                .map(TopologyNode::name)
                .filter(store.processors()::contains)
                .map(part::label)
                .findFirst()
                .orElseThrow();
    }

    private static void noteIfMissing(
            String node, String part, @Nullable Object given, @Nullable Serde<?> byDefault, List<String> missing) {
        if ((given == null || (given instanceof DefaultSerdesAware wrapper && wrapper.needsDefault()))
                && byDefault == null) {
            missing.add(node + " has no " + part + " serde");
        }
    }
}
