package io.streamwright.change.deploy;

import static java.util.Objects.requireNonNull;

import com.google.common.collect.ArrayListMultimap;
import com.google.common.collect.HashMultimap;
import com.google.common.collect.ImmutableSetMultimap;
import com.google.common.collect.ListMultimap;
import com.google.common.collect.Maps;
import com.google.common.collect.SetMultimap;
import io.streamwright.assign.TaskLayout;
import io.streamwright.control.Partitioning;
import io.streamwright.state.spec.SpecifiedStoreBuilder;
import io.streamwright.state.spec.StoreSpec;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.HeldData;
import io.streamwright.topology.ProcessorNode;
import io.streamwright.topology.RowKind;
import io.streamwright.topology.SinkNode;
import io.streamwright.topology.SourceNode;
import io.streamwright.topology.StoreContent;
import io.streamwright.topology.StoreNode;
import io.streamwright.topology.TopicRef;
import io.streamwright.topology.TopologyNode;
import io.streamwright.topology.WindowSuffix;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Derives the {@link Partitioning} of a topology's stores, by following keys from the topics that place them. Immutable. */
final class KeyPaths {
    private final Blueprint topology;
    private final TaskLayout layout;
    private final WindowPlacements placements;
    private final String applicationId;
    private final boolean hasPartitionerClass;

    /** By node, the inputs whose records reach it. */
    private final SetMultimap<String, String> topics = HashMultimap.create();

    /** By store, the length of the windows in the keys that it gets, as far as the partitioner has not seen them. */
    private final Map<String, Integer> storeBytes = new HashMap<>();

    /** By node, the stores of calls and delayed records through which its records have passed in its task. */
    private final SetMultimap<String, String> passed = HashMultimap.create();

    /** By such a store, the stores with keys of their own that those records reach. */
    private final SetMultimap<String, String> laterStores = HashMultimap.create();

    private final Set<String> ofOperators = new HashSet<>();
    private final Set<String> customTopics = new HashSet<>();

    /** By the subscription store of a foreign-key join, the topic of its responses. */
    private final Map<String, String> responses = new HashMap<>();

    /** By input, the first store that its records reach. */
    private final Map<String, String> firstStores = new HashMap<>();

    private final ListMultimap<String, SourceNode> readers = ArrayListMultimap.create();
    private final ListMultimap<TopicRef, SinkNode> writers = ArrayListMultimap.create();

    KeyPaths(
            Blueprint topology,
            TaskLayout layout,
            WindowPlacements placements,
            String applicationId,
            boolean hasPartitionerClass) {
        this.hasPartitionerClass = hasPartitionerClass;
        this.topology = topology;
        this.layout = layout;
        this.placements = placements;
        this.applicationId = applicationId;
        layout.tasks().forEach(task -> task.inputs().forEach((input, source) -> topics.put(source, input.topic())));
        topology.sources()
                .forEach(source -> source.topics().forEach(topic -> readers.put(topic.resolve(applicationId), source)));
        topology.sinks().forEach(sink -> sink.topic().ifPresent(topic -> writers.put(topic, sink)));
        topology.subTopologies().forEach(part -> part.nodes().forEach(this::follow));
    }

    private void follow(TopologyNode node) {
        node.parents().forEach(parent -> topics.putAll(node.name(), List.copyOf(topics.get(parent))));
        node.parents().forEach(parent -> passed.putAll(node.name(), List.copyOf(passed.get(parent))));
        if (node instanceof ProcessorNode processor) {
            new TreeSet<>(processor.stores()).forEach(store -> connect(processor, store(store)));
        } else if (node instanceof SinkNode sink
                && (sink.partitioner() != null || hasPartitionerClass)
                && sink.target() instanceof SinkNode.FixedTopic fixed) {
            String topic = fixed.topic().resolve(applicationId);
            topology.subscriptionsAnsweredBy(sink)
                    .ifPresentOrElse(store -> responses.put(store.name(), topic), () -> customTopics.add(topic));
        }
    }

    private void connect(ProcessorNode processor, StoreNode store) {
        storeBytes.putIfAbsent(store.name(), placements.before(processor).windowBytes());
        if (kindOf(store) == RowKind.CALLS || kindOf(store) == RowKind.DELAYED) {
            passed.put(processor.name(), store.name());
        } else if (!store.role().isForAllKeys()) {
            passed.get(processor.name()).forEach(earlier -> laterStores.put(earlier, store.name()));
        }
        if (processor.work().isBuiltIn()) {
            ofOperators.add(store.name());
            topics.get(processor.name()).forEach(topic -> firstStores.putIfAbsent(topic, store.name()));
        }
    }

    Partitioning ofStore(String name) {
        StoreNode store = store(name);
        Set<String> keyedBy = store.processors().stream()
                .flatMap(node -> topics.get(node).stream())
                .collect(Collectors.toSet());
        boolean hasWindowedKeys = isOfOperator(store)
                || specOf(store)
                        .filter(spec -> spec.keySerde() != null
                                && WindowSuffix.of(spec.keySerde().serializer()) > 0)
                        .isPresent();
        return new Partitioning(
                kindOf(store),
                ownerOf(store, keyedBy),
                sizesOf(layout.inputPartitions(part -> part.stores().contains(name))
                        .keySet()),
                keyedBy,
                hasWindowedKeys ? storeBytes.getOrDefault(name, 0) : 0,
                Maps.filterValues(
                        Maps.asMap(keyedBy, topic -> placements.ofTopic(topic).windowBytes()), bytes -> bytes > 0),
                firstStores.getOrDefault(responses.getOrDefault(name, ""), ""),
                laterStores.get(name),
                specOf(store).map(spec -> spec.retentionMs().orElse(0L)).orElse(0L),
                true);
    }

    /** Describes the changelog of a custom store, or else a repartition topic. */
    Partitioning ofTopic(String topic) {
        HeldData data = heldIn(topic);
        return topology.storeRestoredFrom(topic, applicationId)
                .map(store -> ofStore(store.name()))
                .orElseGet(() -> new Partitioning(
                        data.kind(),
                        Partitioning.Owner.UNKNOWN,
                        sizesOf(Set.of(topic)),
                        Set.of(),
                        0,
                        Map.of(),
                        data.aggregation(),
                        Set.of(),
                        0,
                        true));
    }

    /** Returns the declared data of a repartition topic; no parts for another topic. */
    HeldData heldIn(String topic) {
        return readers.get(topic).stream()
                .flatMap(source -> source.topics().stream()
                        .flatMap(read -> writers.get(read).stream())
                        .map(sink -> source.held(sink.keySerializer(), sink.valueSerializer())))
                .reduce((_, last) -> last)
                .orElseGet(() -> new HeldData(RowKind.TABLE, Map.of()));
    }

    private Partitioning.Owner ownerOf(StoreNode store, Set<String> keyedBy) {
        if (!isOfOperator(store)) {
            return Partitioning.Owner.UNKNOWN;
        }
        if (store.role().isForAllKeys()) {
            return Partitioning.Owner.PARTITION;
        }
        return Collections.disjoint(keyedBy, customTopics) ? Partitioning.Owner.KEY : Partitioning.Owner.UNKNOWN;
    }

    /** The DSL describes all of its tables. A user's transformer runs within an operator, but its stores are not described. */
    @SuppressWarnings("ReferenceEquality") // a description may equal that constant
    private boolean isOfOperator(StoreNode store) {
        return ofOperators.contains(store.name())
                && (kindOf(store) != RowKind.TABLE || store.content() != StoreContent.UNKNOWN);
    }

    private ImmutableSetMultimap<String, String> sizesOf(Set<String> inputs) {
        ImmutableSetMultimap.Builder<String, String> sizes = ImmutableSetMultimap.builder();
        inputs.forEach(input ->
                sizes.putAll(input, new TreeSet<>(layout.sizedBy().getOrDefault(input, Set.of(input)))));
        return sizes.build();
    }

    private StoreNode store(String name) {
        return requireNonNull(topology.stores().get(name));
    }

    private static RowKind kindOf(StoreNode store) {
        return store.role().kind();
    }

    private static Optional<StoreSpec<?>> specOf(StoreNode store) {
        return store.builder() instanceof SpecifiedStoreBuilder<?> builder
                ? Optional.of(builder.spec())
                : Optional.empty();
    }
}
