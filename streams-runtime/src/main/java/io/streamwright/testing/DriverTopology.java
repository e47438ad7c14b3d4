package io.streamwright.testing;

import io.streamwright.AutoOffsetReset;
import io.streamwright.Topology;
import io.streamwright.processor.StreamPartitioner;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.RepartitionTopic;
import io.streamwright.topology.SinkNode;
import io.streamwright.topology.SourceNode;
import io.streamwright.topology.SubTopology;
import io.streamwright.topology.TopologyNode;
import java.util.AbstractSet;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;

/**
 * Rewrites a topology so that the test driver can run it on topics that the test has not declared, which have one
 * partition.
 *
 * @param declared the topics whose partition count the test gave
 * @param singlePartition whether {@code Repartitioned.numberOfPartitions} is ignored, and pattern sources start even if
 *     no topic matches
 * @param isLenient whether the driver accepts what only a broker would refuse, as Kafka's does
 */
record DriverTopology(Set<String> declared, boolean singlePartition, boolean isLenient)
        implements UnaryOperator<Blueprint> {

    private static final String PLACEHOLDER = "__placeholder__";

    @Override
    public Blueprint apply(Blueprint topology) {
        Map<String, RepartitionTopic> repartitions = new HashMap<>(topology.repartitionTopics());
        if (singlePartition) {
            repartitions.replaceAll((_, topic) -> new RepartitionTopic(topic.topic(), OptionalInt.empty()));
        }
        List<SubTopology> parts = topology.subTopologies().stream()
                .map(part -> new SubTopology(
                        part.id(),
                        part.nodes().stream()
                                .map(this::adapt)
                                .map(this::withStartOffset)
                                .toList(),
                        part.stores(),
                        part.callSites(),
                        part.tableJoins()))
                .toList();
        if (parts.isEmpty() && topology.globals().isEmpty()) {
            var bytes = new ByteArrayDeserializer();
            parts = new Topology()
                    .addSource(PLACEHOLDER, bytes, bytes, PLACEHOLDER)
                    .blueprint()
                    .subTopologies();
        }
        return new Blueprint(
                parts,
                topology.globals(),
                topology.stores(),
                repartitions,
                topology.copartitioned(),
                topology.tables(),
                topology.keyLookups());
    }

    /** A new driver has no committed offsets, which {@link AutoOffsetReset#none()} would refuse. */
    private TopologyNode withStartOffset(TopologyNode node) {
        return isLenient && node instanceof SourceNode source
                ? new SourceNode(
                        source.name(),
                        source.topics(),
                        source.pattern(),
                        source.keyDeserializer(),
                        source.valueDeserializer(),
                        source.timestampExtractor(),
                        AutoOffsetReset.earliest())
                : node;
    }

    private TopologyNode adapt(TopologyNode node) {
        if (node instanceof SinkNode sink && sink.partitioner() != null) {
            return new SinkNode(
                    sink.name(),
                    sink.parents(),
                    sink.target(),
                    sink.keySerializer(),
                    sink.valueSerializer(),
                    new AnyPartition<>(sink.partitioner(), declared));
        }
        if (singlePartition
                && node instanceof SourceNode source
                && source.pattern().isPresent()) {
            Pattern given = source.pattern().get();
            String regex = (given.flags() & Pattern.LITERAL) == 0 ? given.pattern() : Pattern.quote(given.pattern());
            Pattern widened = Pattern.compile(
                    Pattern.quote(placeholderOf(source)) + "|" + regex, given.flags() & ~Pattern.LITERAL);
            return new SourceNode(
                    source.name(),
                    List.of(),
                    Optional.of(widened),
                    source.keyDeserializer(),
                    source.valueDeserializer(),
                    source.timestampExtractor(),
                    source.offsetReset());
        }
        return node;
    }

    /** Returns the empty topic that lets the task of a pattern source start before any other topic matches. */
    static String placeholderOf(SourceNode source) {
        return PLACEHOLDER + source.name() + "__";
    }

    /**
     * Wraps a user's partitioner so that records go to partition 0 of a single-partition topic that the test has not
     * declared, whichever partitions it chooses.
     *
     * @param given the user's partitioner
     * @param declared the topics whose partition count the test gave, for which its choice is kept
     */
    private record AnyPartition<K, V>(StreamPartitioner<K, V> given, Set<String> declared)
            implements StreamPartitioner<K, V> {

        @Deprecated
        @Override
        public Optional<Set<Integer>> partitions(String topic, K key, V value, int numPartitions) {
            return partitions(topic, key, value, new RecordHeaders(), numPartitions);
        }

        @Override
        public Optional<Set<Integer>> partitions(String topic, K key, V value, Headers headers, int numPartitions) {
            Optional<Set<Integer>> chosen = given.partitions(topic, key, value, headers, numPartitions);
            return numPartitions > 1 || declared.contains(topic) ? chosen : chosen.map(AnyPartition::redirected);
        }

        /**
         * Returns partition 0 once for each partition in {@code chosen}, so that a record sent to several partitions
         * keeps all its copies. The duplicates violate the {@code Set} contract, but the sink only iterates over the
         * result.
         */
        private static Set<Integer> redirected(Set<Integer> chosen) {
            return new AbstractSet<>() {

                @Override
                public Iterator<Integer> iterator() {
                    return chosen.stream()
                            .map(partition -> Math.min(partition, 0))
                            .iterator();
                }

                @Override
                public int size() {
                    return chosen.size();
                }
            };
        }
    }
}
