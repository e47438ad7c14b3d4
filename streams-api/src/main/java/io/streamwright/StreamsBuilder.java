package io.streamwright;

import static java.util.Objects.requireNonNull;

import io.streamwright.dsl.DslBuilder;
import io.streamwright.dsl.rewrite.Optimization;
import io.streamwright.errors.TopologyException;
import io.streamwright.kstream.Consumed;
import io.streamwright.kstream.GlobalKTable;
import io.streamwright.kstream.KStream;
import io.streamwright.kstream.KTable;
import io.streamwright.kstream.Materialized;
import io.streamwright.processor.api.ProcessorSupplier;
import io.streamwright.settings.Dialect;
import io.streamwright.settings.RawSettings;
import io.streamwright.state.KeyValueStore;
import io.streamwright.state.StoreBuilder;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.kafka.common.config.ConfigException;
import org.apache.kafka.common.utils.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Builds a topology with the Streams DSL.
 *
 * <pre>{@code
 * StreamsBuilder builder = new StreamsBuilder();
 * builder.stream("lines", Consumed.with(Serdes.String(), Serdes.String()))
 *         .flatMapValues(line -> List.of(line.split(" ")))
 *         .groupBy((key, word) -> word)
 *         .count()
 *         .toStream()
 *         .to("counts", Produced.with(Serdes.String(), Serdes.Long()));
 * Topology topology = builder.build();
 * }</pre>
 *
 * <p>Null arguments cause a {@link NullPointerException}. {@link #build} reports conflicts between parts of the
 * topology with a {@link TopologyException}.
 *
 * <p>Use only on the thread that builds the topology.
 */
public class StreamsBuilder {
    private final DslBuilder dsl = new DslBuilder();
    private final GrowingTopology growing = new GrowingTopology(dsl);
    private final @Nullable TopologyConfig config;

    /** Creates an empty builder. */
    public StreamsBuilder() {
        this.config = null;
    }

    /** Creates an empty builder with topology-level settings, which also apply at run time (KIP-591). */
    public StreamsBuilder(TopologyConfig topologyConfigs) {
        this.config = requireNonNull(topologyConfigs, "topology configs cannot be null");
    }

    /**
     * Returns a new, empty topology for {@link #build} to fill. Called only if the builder has a {@link
     * TopologyConfig}.
     */
    protected Topology newTopology(TopologyConfig topologyConfigs) {
        return new Topology(topologyConfigs);
    }

    /** Reads a topic as a stream, with the default serdes, timestamp extractor and offset reset. */
    public <K extends @Nullable Object, V extends @Nullable Object> KStream<K, V> stream(String topic) {
        return stream(List.of(requireNonNull(topic, "topic cannot be null")));
    }

    /** Reads a topic as a stream. */
    public <K extends @Nullable Object, V extends @Nullable Object> KStream<K, V> stream(
            String topic, Consumed<K, V> consumed) {
        return stream(List.of(requireNonNull(topic, "topic cannot be null")), consumed);
    }

    /** Reads topics as one stream, with the default serdes, timestamp extractor and offset reset. */
    public <K extends @Nullable Object, V extends @Nullable Object> KStream<K, V> stream(Collection<String> topics) {
        return stream(topics, Consumed.with(null, null));
    }

    /**
     * Reads topics as one stream. The records of a partition keep their order; how those of several topics mix depends on their
     * timestamps.
     *
     * @param topics at least one; they must have the same types of keys and values
     * @param consumed how they are read
     * @return the stream
     * @throws TopologyException if no topic is given
     */
    public <K extends @Nullable Object, V extends @Nullable Object> KStream<K, V> stream(
            Collection<String> topics, Consumed<K, V> consumed) {
        List<String> distinct = requireNonNull(topics, "topics cannot be null").stream()
                .map(topic -> requireNonNull(topic, "topic cannot be null"))
                .distinct()
                .toList();
        if (distinct.isEmpty()) {
            throw new TopologyException("a stream reads no topic: name at least one, or give a pattern");
        }
        return dsl.stream(distinct, requireNonNull(consumed, "consumed cannot be null"));
    }

    /** Reads all matching topics as one stream, with the default serdes, timestamp extractor and offset reset. */
    public <K extends @Nullable Object, V extends @Nullable Object> KStream<K, V> stream(Pattern topicPattern) {
        return stream(topicPattern, Consumed.with(null, null));
    }

    /**
     * Reads all topics whose names match as one stream.
     *
     * @param topicPattern matches whole names
     * @param consumed how they are read
     * @return the stream
     */
    public <K extends @Nullable Object, V extends @Nullable Object> KStream<K, V> stream(
            Pattern topicPattern, Consumed<K, V> consumed) {
        return dsl.stream(
                requireNonNull(topicPattern, "topic pattern cannot be null"),
                requireNonNull(consumed, "consumed cannot be null"));
    }

    /**
     * Reads a topic as a table. A null value deletes its key, and records with a null key are dropped.
     *
     * @param topic partitioned by key, and preferably compacted
     * @param materialized configures the store; its serdes apply if {@code consumed} has none
     */
    public <K extends @Nullable Object, V extends @Nullable Object> KTable<K, V> table(
            String topic, Consumed<K, V> consumed, Materialized<K, V, KeyValueStore<Bytes, byte[]>> materialized) {
        return dsl.table(
                requireNonNull(topic, "topic cannot be null"),
                requireNonNull(consumed, "consumed cannot be null"),
                requireNonNull(materialized, "materialized cannot be null"));
    }

    /** Reads a topic as a table, with the default serdes, timestamp extractor and offset reset. */
    public <K extends @Nullable Object, V extends @Nullable Object> KTable<K, V> table(String topic) {
        return table(topic, Consumed.with(null, null));
    }

    /** Reads a topic as a table, which is kept in a store only if an operator needs it. */
    public <K extends @Nullable Object, V extends @Nullable Object> KTable<K, V> table(
            String topic, Consumed<K, V> consumed) {
        return table(topic, consumed, Materialized.with(null, null));
    }

    /** Reads a topic as a table, with the serdes of its store. */
    public <K extends @Nullable Object, V extends @Nullable Object> KTable<K, V> table(
            String topic, Materialized<K, V, KeyValueStore<Bytes, byte[]>> materialized) {
        return table(topic, Consumed.with(null, null), materialized);
    }

    /** Reads a topic as a global table. */
    public <K extends @Nullable Object, V extends @Nullable Object> GlobalKTable<K, V> globalTable(String topic) {
        return globalTable(topic, Consumed.with(null, null));
    }

    /** Reads a topic as a global table. */
    public <K extends @Nullable Object, V extends @Nullable Object> GlobalKTable<K, V> globalTable(
            String topic, Consumed<K, V> consumed) {
        return globalTable(topic, consumed, Materialized.with(null, null));
    }

    /** Reads a topic as a global table, with the serdes of its store. */
    public <K extends @Nullable Object, V extends @Nullable Object> GlobalKTable<K, V> globalTable(
            String topic, Materialized<K, V, KeyValueStore<Bytes, byte[]>> materialized) {
        return globalTable(topic, Consumed.with(null, null), materialized);
    }

    /**
     * Reads a topic as a global table. A null value deletes its key, and records with a null key are dropped. The table
     * is always materialized, with the topic as its changelog.
     *
     * @param topic preferably compacted; no other source may read it
     * @param consumed its offset reset policy is ignored, as the topic is read from the beginning
     * @param materialized configures the store; its serdes apply if {@code consumed} has none
     */
    public <K extends @Nullable Object, V extends @Nullable Object> GlobalKTable<K, V> globalTable(
            String topic, Consumed<K, V> consumed, Materialized<K, V, KeyValueStore<Bytes, byte[]>> materialized) {
        return dsl.globalTable(
                requireNonNull(topic, "topic cannot be null"),
                requireNonNull(consumed, "consumed cannot be null"),
                requireNonNull(materialized, "materialized cannot be null"));
    }

    /**
     * Adds a global store and returns this builder. See {@link Topology#addGlobalStore}.
     *
     * @param storeBuilder its logging is disabled, as the topic is the changelog
     * @param topic no other source may read it
     * @param consumed its offset reset policy is ignored, as the topic is read from the beginning
     * @param stateUpdateSupplier returns a new processor on each call, which updates the store, also during restore
     */
    public <KIn extends @Nullable Object, VIn extends @Nullable Object> StreamsBuilder addGlobalStore(
            StoreBuilder<?> storeBuilder,
            String topic,
            Consumed<KIn, VIn> consumed,
            ProcessorSupplier<KIn, VIn, Void, Void> stateUpdateSupplier) {
        dsl.addGlobalStore(
                requireNonNull(storeBuilder, "store builder cannot be null"),
                requireNonNull(topic, "topic cannot be null"),
                requireNonNull(consumed, "consumed cannot be null"),
                requireNonNull(stateUpdateSupplier, "processor supplier cannot be null"));
        return this;
    }

    /**
     * Adds a state store, which processors can then connect to by name.
     *
     * @param builder creates the store
     * @return this
     */
    public StreamsBuilder addStateStore(StoreBuilder<?> builder) {
        dsl.addStateStore(requireNonNull(builder, "store builder cannot be null"));
        return this;
    }

    /**
     * Builds the topology defined so far, without optimizations.
     *
     * @throws TopologyException if names, topics or stores conflict, or required explicit names are missing
     */
    public Topology build() {
        return build(Set.of());
    }

    private Topology build(Set<Optimization> optimizations) {
        GrowingTopology target = Dialect.CURRENT.keepsBuiltTopology() ? growing : new GrowingTopology(dsl);
        Topology topology = target.build(optimizations, () -> config == null ? new Topology() : newTopology(config));
        if (config != null && config.ensureExplicitInternalResourceNaming) {
            topology.graph().requireGivenNames();
        }
        return topology;
    }

    /**
     * Builds the topology defined so far.
     *
     * @param props supplies {@code topology.optimization}, {@code dsl.combine.counts} and {@code errors.skip.scope}; may be null
     * @throws TopologyException if names, topics or stores conflict
     * @throws ConfigException if a setting has an impossible value
     */
    public Topology build(@Nullable Properties props) {
        Map<String, ?> settings = props == null ? Map.of() : RawSettings.of(props);
        if (settings.get(StreamsConfig.TOPOLOGY_OPTIMIZATION_CONFIG) == null
                && settings.get(StreamsConfig.DSL_COMBINE_COUNTS_CONFIG) == null) {
            return build();
        }
        return build(Optimizations.of(settings));
    }
}
