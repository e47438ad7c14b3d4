package io.streamwright;

import static java.util.Objects.requireNonNull;

import io.streamwright.dsl.rewrite.Optimization;
import io.streamwright.errors.TopologyException;
import io.streamwright.processor.StateStore;
import io.streamwright.processor.StreamPartitioner;
import io.streamwright.processor.TimestampExtractor;
import io.streamwright.processor.TopicNameExtractor;
import io.streamwright.processor.api.ProcessorSupplier;
import io.streamwright.processor.api.ProcessorWrapper;
import io.streamwright.state.StoreBuilder;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.Diagram;
import io.streamwright.topology.DotFormat;
import io.streamwright.topology.MermaidFormat;
import io.streamwright.topology.SinkNode;
import io.streamwright.topology.SourceNode;
import io.streamwright.topology.TopicRef;
import io.streamwright.topology.TopologyGraph;
import io.streamwright.topology.UnwrappedProcessors;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.apache.kafka.common.serialization.Deserializer;
import org.apache.kafka.common.serialization.Serializer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A graph of named source, processor and sink nodes.
 *
 * <p>Add parents before their children. Nodes connected by forwarding or a shared store form a sub-topology;
 * sub-topologies exchange records only through topics. A topology built by {@link StreamsBuilder} can be extended.
 *
 * <p>The {@code add} and {@code connect} methods return this topology. An {@code add} method throws {@link
 * TopologyException} and changes nothing if the name is empty or taken. A null argument that is not allowed causes a
 * {@link NullPointerException}.
 *
 * <p>Use only on the thread that builds the topology.
 */
public class Topology {
    private static final Logger LOG = LoggerFactory.getLogger(Topology.class);

    private final @Nullable TopologyConfig config;

    private TopologyGraph graph;
    private Consumer<Consumer<TopologyGraph>> editListener = _ -> {};

    /** The optimizations that a {@link StreamsBuilder} has applied; null if none has built this topology. */
    private @Nullable Set<Optimization> optimizations;

    /** Creates a topology without nodes. */
    public Topology() {
        this(null, UnwrappedProcessors.INSTANCE);
    }

    /**
     * Creates an empty topology with its own settings, which also apply at run time (KIP-591).
     *
     * @throws org.apache.kafka.common.config.ConfigException if the processor wrapper that they name cannot be made
     */
    public Topology(TopologyConfig topologyConfigs) {
        this(requireNonNull(topologyConfigs, "topology configs cannot be null"), topologyConfigs.processorWrapper());
    }

    private Topology(@Nullable TopologyConfig config, ProcessorWrapper wrapper) {
        this.config = config;
        this.graph = new TopologyGraph(wrapper);
    }

    /** Adds a source of topics with the configured deserializers, timestamp extractor and offset reset. */
    public Topology addSource(String name, String... topics) {
        return addSource(null, name, null, null, null, topics);
    }

    /** Adds a source of all topics whose name matches a pattern with the configured deserializers, timestamp extractor and offset reset. */
    public Topology addSource(String name, Pattern topicPattern) {
        return addSource(null, name, null, null, null, topicPattern);
    }

    /** Adds a source of topics that starts where {@code offsetReset} says if nothing is committed. */
    public Topology addSource(io.streamwright.@Nullable AutoOffsetReset offsetReset, String name, String... topics) {
        return addSource(offsetReset, name, null, null, null, topics);
    }

    /**
     * Adds a source of all topics that match {@code topicPattern}. {@code offsetReset} decides where to start in
     * partitions without a committed offset.
     */
    public Topology addSource(
            io.streamwright.@Nullable AutoOffsetReset offsetReset, String name, Pattern topicPattern) {
        return addSource(offsetReset, name, null, null, null, topicPattern);
    }

    /** Adds a source of topics that takes time from {@code timestampExtractor}. */
    public Topology addSource(@Nullable TimestampExtractor timestampExtractor, String name, String... topics) {
        return addSource(null, name, timestampExtractor, null, null, topics);
    }

    /**
     * Adds a source of all topics that match {@code topicPattern}, with record timestamps from {@code
     * timestampExtractor}.
     */
    public Topology addSource(@Nullable TimestampExtractor timestampExtractor, String name, Pattern topicPattern) {
        return addSource(null, name, timestampExtractor, null, null, topicPattern);
    }

    /** Adds a source of topics with an offset reset and a timestamp extractor of its own. */
    public Topology addSource(
            io.streamwright.@Nullable AutoOffsetReset offsetReset,
            @Nullable TimestampExtractor timestampExtractor,
            String name,
            String... topics) {
        return addSource(offsetReset, name, timestampExtractor, null, null, topics);
    }

    /** Adds a source of all topics whose name matches a pattern with an offset reset and a timestamp extractor of its own. */
    public Topology addSource(
            io.streamwright.@Nullable AutoOffsetReset offsetReset,
            @Nullable TimestampExtractor timestampExtractor,
            String name,
            Pattern topicPattern) {
        return addSource(offsetReset, name, timestampExtractor, null, null, topicPattern);
    }

    /** Adds a source of topics with deserializers of its own. */
    public <K, V> Topology addSource(
            String name,
            @Nullable Deserializer<K> keyDeserializer,
            @Nullable Deserializer<V> valueDeserializer,
            String... topics) {
        return addSource(null, name, null, keyDeserializer, valueDeserializer, topics);
    }

    /** Adds a source of all topics whose name matches a pattern with deserializers of its own. */
    public <K, V> Topology addSource(
            String name,
            @Nullable Deserializer<K> keyDeserializer,
            @Nullable Deserializer<V> valueDeserializer,
            Pattern topicPattern) {
        return addSource(null, name, null, keyDeserializer, valueDeserializer, topicPattern);
    }

    /** Adds a source of topics with an offset reset and deserializers of its own. */
    public <K, V> Topology addSource(
            io.streamwright.@Nullable AutoOffsetReset offsetReset,
            String name,
            @Nullable Deserializer<K> keyDeserializer,
            @Nullable Deserializer<V> valueDeserializer,
            String... topics) {
        return addSource(offsetReset, name, null, keyDeserializer, valueDeserializer, topics);
    }

    /** Adds a source of all topics whose name matches a pattern with an offset reset and deserializers of its own. */
    public <K, V> Topology addSource(
            io.streamwright.@Nullable AutoOffsetReset offsetReset,
            String name,
            @Nullable Deserializer<K> keyDeserializer,
            @Nullable Deserializer<V> valueDeserializer,
            Pattern topicPattern) {
        return addSource(offsetReset, name, null, keyDeserializer, valueDeserializer, topicPattern);
    }

    /**
     * Adds a source of topics.
     *
     * @param offsetReset where to start if nothing is committed; null: as configured
     * @param name the node's name
     * @param timestampExtractor gives each record its time; null: as configured
     * @param keyDeserializer null: the one of the configured default key serde
     * @param valueDeserializer null: the one of the configured default value serde
     * @param topics at least one; no other source may read it
     * @throws TopologyException if no topic is given, or if another source reads one of them
     */
    public <K, V> Topology addSource(
            io.streamwright.@Nullable AutoOffsetReset offsetReset,
            String name,
            @Nullable TimestampExtractor timestampExtractor,
            @Nullable Deserializer<K> keyDeserializer,
            @Nullable Deserializer<V> valueDeserializer,
            String... topics) {
        List<TopicRef> refs =
                names(topics, "topics").stream().map(TopicRef::external).toList();
        if (refs.isEmpty()) {
            throw new TopologyException("source " + name + " reads no topic: name at least one, or give a pattern");
        }
        edit(edited -> edited.addSource(new SourceNode(
                name, refs, Optional.empty(), keyDeserializer, valueDeserializer, timestampExtractor, offsetReset)));
        return this;
    }

    /**
     * Adds a source of all topics whose name matches a pattern.
     *
     * @param offsetReset where to start if nothing is committed; null: as configured
     * @param name the node's name
     * @param timestampExtractor gives each record its time; null: as configured
     * @param keyDeserializer null: the one of the configured default key serde
     * @param valueDeserializer null: the one of the configured default value serde
     * @param topicPattern matches whole names; no topic that another source names may match
     * @throws TopologyException if a topic that another source names matches
     */
    public <K, V> Topology addSource(
            io.streamwright.@Nullable AutoOffsetReset offsetReset,
            String name,
            @Nullable TimestampExtractor timestampExtractor,
            @Nullable Deserializer<K> keyDeserializer,
            @Nullable Deserializer<V> valueDeserializer,
            Pattern topicPattern) {
        requireNonNull(topicPattern, "topic pattern cannot be null");
        edit(edited -> edited.addSource(new SourceNode(
                name,
                List.of(),
                Optional.of(topicPattern),
                keyDeserializer,
                valueDeserializer,
                timestampExtractor,
                offsetReset)));
        return this;
    }

    /**
     * Adds a source.
     *
     * @deprecated use {@link io.streamwright.AutoOffsetReset}
     */
    @Deprecated
    public Topology addSource(@Nullable AutoOffsetReset offsetReset, String name, String... topics) {
        return addSource(policy(offsetReset), name, topics);
    }

    /**
     * Adds a source.
     *
     * @deprecated use {@link io.streamwright.AutoOffsetReset}
     */
    @Deprecated
    public Topology addSource(@Nullable AutoOffsetReset offsetReset, String name, Pattern topicPattern) {
        return addSource(policy(offsetReset), name, topicPattern);
    }

    /**
     * Adds a source.
     *
     * @deprecated use {@link io.streamwright.AutoOffsetReset}
     */
    @Deprecated
    public Topology addSource(
            @Nullable AutoOffsetReset offsetReset,
            @Nullable TimestampExtractor timestampExtractor,
            String name,
            String... topics) {
        return addSource(policy(offsetReset), timestampExtractor, name, topics);
    }

    /**
     * Adds a source.
     *
     * @deprecated use {@link io.streamwright.AutoOffsetReset}
     */
    @Deprecated
    public Topology addSource(
            @Nullable AutoOffsetReset offsetReset,
            @Nullable TimestampExtractor timestampExtractor,
            String name,
            Pattern topicPattern) {
        return addSource(policy(offsetReset), timestampExtractor, name, topicPattern);
    }

    /**
     * Adds a source.
     *
     * @deprecated use {@link io.streamwright.AutoOffsetReset}
     */
    @Deprecated
    public <K, V> Topology addSource(
            @Nullable AutoOffsetReset offsetReset,
            String name,
            @Nullable Deserializer<K> keyDeserializer,
            @Nullable Deserializer<V> valueDeserializer,
            String... topics) {
        return addSource(policy(offsetReset), name, keyDeserializer, valueDeserializer, topics);
    }

    /**
     * Adds a source.
     *
     * @deprecated use {@link io.streamwright.AutoOffsetReset}
     */
    @Deprecated
    public <K, V> Topology addSource(
            @Nullable AutoOffsetReset offsetReset,
            String name,
            @Nullable Deserializer<K> keyDeserializer,
            @Nullable Deserializer<V> valueDeserializer,
            Pattern topicPattern) {
        return addSource(policy(offsetReset), name, keyDeserializer, valueDeserializer, topicPattern);
    }

    /**
     * Adds a source.
     *
     * @deprecated use {@link io.streamwright.AutoOffsetReset}
     */
    @Deprecated
    public <K, V> Topology addSource(
            @Nullable AutoOffsetReset offsetReset,
            String name,
            @Nullable TimestampExtractor timestampExtractor,
            @Nullable Deserializer<K> keyDeserializer,
            @Nullable Deserializer<V> valueDeserializer,
            String... topics) {
        return addSource(policy(offsetReset), name, timestampExtractor, keyDeserializer, valueDeserializer, topics);
    }

    /**
     * Adds a source.
     *
     * @deprecated use {@link io.streamwright.AutoOffsetReset}
     */
    @Deprecated
    public <K, V> Topology addSource(
            @Nullable AutoOffsetReset offsetReset,
            String name,
            @Nullable TimestampExtractor timestampExtractor,
            @Nullable Deserializer<K> keyDeserializer,
            @Nullable Deserializer<V> valueDeserializer,
            Pattern topicPattern) {
        return addSource(
                policy(offsetReset), name, timestampExtractor, keyDeserializer, valueDeserializer, topicPattern);
    }

    /** Adds a sink to one topic, with the configured serializers, partitioned by key. */
    public Topology addSink(String name, String topic, String... parentNames) {
        return addSink(name, topic, null, null, null, parentNames);
    }

    /** Adds a sink to one topic, with the configured serializers and a partitioner of its own. */
    public <K, V> Topology addSink(
            String name,
            String topic,
            @Nullable StreamPartitioner<? super K, ? super V> partitioner,
            String... parentNames) {
        return addSink(name, topic, null, null, partitioner, parentNames);
    }

    /** Adds a sink to one topic, with serializers of its own, partitioned by key. */
    public <K, V> Topology addSink(
            String name,
            String topic,
            @Nullable Serializer<K> keySerializer,
            @Nullable Serializer<V> valueSerializer,
            String... parentNames) {
        return addSink(name, topic, keySerializer, valueSerializer, null, parentNames);
    }

    /**
     * Adds a sink to one topic.
     *
     * @param name the node's name
     * @param topic the topic that all records go to
     * @param keySerializer null: the one of the configured default key serde
     * @param valueSerializer null: the one of the configured default value serde
     * @param partitioner null: by the hash of the serialized key
     * @param parentNames the sources and processors that forward to it; at least one
     * @throws TopologyException if a parent is unknown or a sink, or none is given
     */
    public <K, V> Topology addSink(
            String name,
            String topic,
            @Nullable Serializer<K> keySerializer,
            @Nullable Serializer<V> valueSerializer,
            @Nullable StreamPartitioner<? super K, ? super V> partitioner,
            String... parentNames) {
        SinkNode.Target target =
                new SinkNode.FixedTopic(TopicRef.external(requireNonNull(topic, "topic cannot be null")));
        edit(edited -> edited.addSink(new SinkNode(
                name, names(parentNames, "parentNames"), target, keySerializer, valueSerializer, partitioner)));
        return this;
    }

    /** Adds a sink to the topic that an extractor chooses for each record, with the configured serializers, partitioned by key. */
    public <K, V> Topology addSink(
            String name, TopicNameExtractor<? super K, ? super V> topicExtractor, String... parentNames) {
        return addSink(name, topicExtractor, null, null, null, parentNames);
    }

    /** Adds a sink to the topic that an extractor chooses for each record, with the configured serializers and a partitioner of its own. */
    public <K, V> Topology addSink(
            String name,
            TopicNameExtractor<? super K, ? super V> topicExtractor,
            @Nullable StreamPartitioner<? super K, ? super V> partitioner,
            String... parentNames) {
        return addSink(name, topicExtractor, null, null, partitioner, parentNames);
    }

    /** Adds a sink to the topic that an extractor chooses for each record, with serializers of its own, partitioned by key. */
    public <K, V> Topology addSink(
            String name,
            TopicNameExtractor<? super K, ? super V> topicExtractor,
            @Nullable Serializer<K> keySerializer,
            @Nullable Serializer<V> valueSerializer,
            String... parentNames) {
        return addSink(name, topicExtractor, keySerializer, valueSerializer, null, parentNames);
    }

    /**
     * Adds a sink to the topic that an extractor chooses for each record.
     *
     * @param name the node's name
     * @param topicExtractor chooses the topic of each record; the topics must exist
     * @param keySerializer null: the one of the configured default key serde
     * @param valueSerializer null: the one of the configured default value serde
     * @param partitioner null: by the hash of the serialized key
     * @param parentNames the sources and processors that forward to it; at least one
     * @throws TopologyException if a parent is unknown or a sink, or none is given
     */
    public <K, V> Topology addSink(
            String name,
            TopicNameExtractor<? super K, ? super V> topicExtractor,
            @Nullable Serializer<K> keySerializer,
            @Nullable Serializer<V> valueSerializer,
            @Nullable StreamPartitioner<? super K, ? super V> partitioner,
            String... parentNames) {
        SinkNode.Target target =
                new SinkNode.ChosenTopic(requireNonNull(topicExtractor, "topic extractor cannot be null"));
        edit(edited -> edited.addSink(new SinkNode(
                name, names(parentNames, "parentNames"), target, keySerializer, valueSerializer, partitioner)));
        return this;
    }

    /**
     * Adds a processor, adds the stores that its supplier names, and connects them to it.
     *
     * @param name the node's name
     * @param supplier returns a new processor at each call
     * @param parentNames the sources and processors that forward to it; at least one
     * @throws TopologyException if a parent is unknown or a sink, or none is given
     * @throws IllegalArgumentException if the supplier returns the same processor twice
     */
    public <KIn, VIn, KOut, VOut> Topology addProcessor(
            String name, ProcessorSupplier<KIn, VIn, KOut, VOut> supplier, String... parentNames) {
        edit(edited -> edited.addProcessor(name, supplier, names(parentNames, "parentNames")));
        return this;
    }

    /**
     * Adds a store. A store that no processor is connected to is not opened.
     *
     * @param storeBuilder makes the store; the same builder may be added again
     * @param processorNames the processors that may use it
     * @throws TopologyException if a different builder has that name, or if a processor is unknown
     */
    public <S extends StateStore> Topology addStateStore(StoreBuilder<S> storeBuilder, String... processorNames) {
        edit(edited -> edited.addStore(storeBuilder, names(processorNames, "processorNames")));
        return this;
    }

    /** Adds a global store, using the default timestamp extractor. */
    public <K extends @Nullable Object, V extends @Nullable Object, S extends StateStore> Topology addGlobalStore(
            StoreBuilder<S> storeBuilder,
            String sourceName,
            @Nullable Deserializer<K> keyDeserializer,
            @Nullable Deserializer<V> valueDeserializer,
            String topic,
            String processorName,
            ProcessorSupplier<K, V, Void, Void> stateUpdateSupplier) {
        return addGlobalStore(
                storeBuilder,
                sourceName,
                null,
                keyDeserializer,
                valueDeserializer,
                topic,
                processorName,
                stateUpdateSupplier);
    }

    /**
     * Adds a global store, which a processor on every instance populates from all partitions of a topic.
     *
     * <p>The topic's committed records are loaded from the beginning before any task starts, and the store is then kept
     * up to date. Any processor can read it by name without being connected. The updating processor runs outside tasks
     * and transactions, so it cannot forward and has no stream time or punctuations. A null timestamp extractor or
     * deserializer selects the configured default.
     *
     * @param storeBuilder its logging is disabled, as the topic is the changelog
     * @param stateUpdateSupplier returns a new processor on each call, which updates the store, also during restore
     * @throws TopologyException if a name is taken, or if another source reads the topic
     * @throws IllegalArgumentException if the supplier returns the same processor twice
     */
    public <K extends @Nullable Object, V extends @Nullable Object, S extends StateStore> Topology addGlobalStore(
            StoreBuilder<S> storeBuilder,
            String sourceName,
            @Nullable TimestampExtractor timestampExtractor,
            @Nullable Deserializer<K> keyDeserializer,
            @Nullable Deserializer<V> valueDeserializer,
            String topic,
            String processorName,
            ProcessorSupplier<K, V, Void, Void> stateUpdateSupplier) {
        edit(edited -> edited.addGlobalStore(
                storeBuilder,
                sourceOf(sourceName, timestampExtractor, keyDeserializer, valueDeserializer, topic, null),
                processorName,
                stateUpdateSupplier));
        return this;
    }

    /** Adds a read-only store whose source topic is its changelog, using the default timestamp extractor. */
    public <K extends @Nullable Object, V extends @Nullable Object, S extends StateStore>
            Topology addReadOnlyStateStore(
                    StoreBuilder<S> storeBuilder,
                    String sourceName,
                    @Nullable Deserializer<K> keyDeserializer,
                    @Nullable Deserializer<V> valueDeserializer,
                    String topic,
                    String processorName,
                    ProcessorSupplier<K, V, Void, Void> stateUpdateSupplier) {
        return addReadOnlyStateStore(
                storeBuilder,
                sourceName,
                null,
                keyDeserializer,
                valueDeserializer,
                topic,
                processorName,
                stateUpdateSupplier);
    }

    /**
     * Adds a partitioned, read-only store whose source topic is also its changelog (KIP-813). Connected processors can
     * read it; only the updating processor can write. The topic is read from the beginning. A null timestamp extractor
     * or deserializer selects the configured default.
     *
     * @param storeBuilder its logging is disabled
     * @param stateUpdateSupplier returns a new processor on each call, which updates only this store, also during
     *     restore
     * @throws TopologyException if a name is taken, or if another source reads the topic
     * @throws IllegalArgumentException if the supplier returns the same processor twice
     */
    public <K extends @Nullable Object, V extends @Nullable Object, S extends StateStore>
            Topology addReadOnlyStateStore(
                    StoreBuilder<S> storeBuilder,
                    String sourceName,
                    @Nullable TimestampExtractor timestampExtractor,
                    @Nullable Deserializer<K> keyDeserializer,
                    @Nullable Deserializer<V> valueDeserializer,
                    String topic,
                    String processorName,
                    ProcessorSupplier<K, V, Void, Void> stateUpdateSupplier) {
        edit(edited -> edited.addReadOnlyStore(
                storeBuilder,
                sourceOf(
                        sourceName,
                        timestampExtractor,
                        keyDeserializer,
                        valueDeserializer,
                        topic,
                        io.streamwright.AutoOffsetReset.earliest()),
                processorName,
                stateUpdateSupplier));
        return this;
    }

    private void edit(Consumer<TopologyGraph> change) {
        change.accept(graph);
        editListener.accept(change);
    }

    /** Passes each further change to a listener, which can repeat it on another graph. */
    void reportEditsTo(Consumer<Consumer<TopologyGraph>> listener) {
        editListener = listener;
    }

    void replaceGraph(TopologyGraph newGraph, Set<Optimization> applied) {
        graph = newGraph;
        optimizations = applied;
    }

    private static List<String> names(String[] names, String parameter) {
        return Arrays.stream(requireNonNull(names, parameter + " cannot be null"))
                .map(name -> requireNonNull(name, "an element of " + parameter + " cannot be null"))
                .toList();
    }

    private static SourceNode sourceOf(
            String name,
            @Nullable TimestampExtractor timestampExtractor,
            @Nullable Deserializer<?> keyDeserializer,
            @Nullable Deserializer<?> valueDeserializer,
            String topic,
            io.streamwright.@Nullable AutoOffsetReset offsetReset) {
        return new SourceNode(
                requireNonNull(name, "source name cannot be null"),
                List.of(TopicRef.external(requireNonNull(topic, "topic cannot be null"))),
                Optional.empty(),
                keyDeserializer,
                valueDeserializer,
                timestampExtractor,
                offsetReset);
    }

    /**
     * Lets a processor use stores. Processors that share a store run in the same task.
     *
     * @param processorName the processor
     * @param stateStoreNames stores that were added; at least one
     * @throws TopologyException if the processor or a store is unknown, or if the node is a source or a sink
     */
    public Topology connectProcessorAndStateStores(String processorName, String... stateStoreNames) {
        edit(edited -> edited.connect(processorName, names(stateStoreNames, "stateStoreNames")));
        return this;
    }

    /** Returns a description of the current topology. */
    public TopologyDescription describe() {
        return graph.describe();
    }

    /**
     * Returns this topology as a Mermaid flowchart of its topics, nodes and stores. Each node is labelled with its name
     * and the source line that created it.
     */
    public String toMermaid() {
        return MermaidFormat.of(Diagram.of(blueprint()));
    }

    /** Returns the diagram of {@link #toMermaid} in Graphviz's DOT language. */
    public String toDot() {
        return DotFormat.of(Diagram.of(blueprint()));
    }

    /**
     * Validates this topology and returns it split into sub-topologies, the form that the runtime and the test driver
     * execute.
     *
     * @throws TopologyException if an internal topic is not both written and read
     */
    public Blueprint blueprint() {
        return graph.blueprint();
    }

    /** Warns of the settings that this topology would have needed when it was built. For the engine and test driver. */
    public void warnOfIgnoredSettings(StreamsConfig application) {
        requireNonNull(application, "application cannot be null");
        BuildSettings.warnings(application, config, optimizations).forEach(LOG::warn);
    }

    /** Returns the application's settings with this topology's overrides, for the engine and test driver. */
    public StreamsConfig settings(StreamsConfig application) {
        return config == null ? application : config.over(application);
    }

    /**
     * Validates this topology and returns it split into sub-topologies, the form that the runtime and the test driver
     * execute. DSL stores without an explicit supplier get the type and format configured for this topology, or else in
     * {@code application}.
     */
    public Blueprint blueprint(StreamsConfig application) {
        return blueprint()
                .withStoresOf(DefaultStores.in(config, application), DefaultStores.keepHeaders(settings(application)));
    }

    /**
     * Returns this topology's mutable node graph. For internal use by the DSL, which also adds internal topics and
     * co-partitioning requirements to it.
     */
    public TopologyGraph graph() {
        return graph;
    }

    /** Converts by name, because the replacement jar declares the argument's type as an enum. */
    private static io.streamwright.@Nullable AutoOffsetReset policy(@Nullable AutoOffsetReset constant) {
        return constant == null
                ? null
                : io.streamwright.AutoOffsetReset.parse(constant.name().toLowerCase(Locale.ROOT));
    }

    /**
     * Where a source starts without a committed offset.
     *
     * <p>Kafka Streams declares an enum. As a subclass, it keeps calls with a {@code null} policy unambiguous.
     *
     * @deprecated use {@link io.streamwright.AutoOffsetReset}
     */
    @Deprecated
    public static final class AutoOffsetReset extends io.streamwright.AutoOffsetReset {

        /** Starts at the oldest record. */
        public static final AutoOffsetReset EARLIEST = new AutoOffsetReset(earliest());

        /** Starts at the end of the partition. */
        public static final AutoOffsetReset LATEST = new AutoOffsetReset(latest());

        private AutoOffsetReset(io.streamwright.AutoOffsetReset policy) {
            super(policy);
        }

        /** Returns both constants. */
        public static AutoOffsetReset[] values() {
            return new AutoOffsetReset[] {EARLIEST, LATEST};
        }

        /** Returns the constant with this name, or throws {@link IllegalArgumentException}. */
        public static AutoOffsetReset valueOf(String name) {
            return switch (name) {
                case "EARLIEST" -> EARLIEST;
                case "LATEST" -> LATEST;
                default -> throw new IllegalArgumentException("offset reset must be EARLIEST or LATEST, got " + name);
            };
        }

        /** Returns the name of the constant. */
        public String name() {
            return strategy().name();
        }
    }
}
