package io.streamwright.runtime.query;

import com.google.common.collect.Lists;
import io.streamwright.assign.TaskSpec;
import io.streamwright.errors.StreamsRebalancingException;
import io.streamwright.kstream.Windowed;
import io.streamwright.kstream.WindowedSerializer;
import io.streamwright.log.client.OutputPartitioner;
import io.streamwright.processor.StreamPartitioner;
import io.streamwright.rows.StoredSerde;
import io.streamwright.topology.Blueprint;
import io.streamwright.topology.DefaultSerdesAware;
import io.streamwright.topology.PartitionKeySerializer;
import io.streamwright.topology.SinkNode;
import io.streamwright.topology.SourceNode;
import io.streamwright.topology.StoreNode;
import io.streamwright.topology.TopologyNode;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Serde;
import org.apache.kafka.common.serialization.Serdes;
import org.apache.kafka.common.serialization.Serializer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the partition of a store's key, by partitioning it as the topic that feeds the store is.
 *
 * <p>If the topology writes that topic, its sink has the serializer and the partitioner. Otherwise the store's serializer
 * and the default partitioner are assumed. Thread-safe.
 */
final class KeyPlacement {
    private final String store;
    private final String source;
    private final Serializer<?> serializer;
    private final @Nullable StreamPartitioner<?, ?> partitioner;
    private final Supplier<OutputPartitioner> fallback;

    /** Whether the store's keys have a window that those of the topic lack. */
    private final boolean dropsWindow;

    /** The topic for which processing calls the store's own serializer first. Volatile: null once a query has done the same. */
    private volatile @Nullable String firstTopic;

    KeyPlacement(
            Blueprint topology,
            String applicationId,
            StoreNode node,
            Serializer<?> ofStore,
            Supplier<@Nullable Serde<?>> defaultKeys,
            Supplier<OutputPartitioner> ofTasks) {
        SourceNode input = placingSource(topology.nodes(node.processors()).getFirst(), topology);
        Optional<SinkNode> writer = writerOf(input, topology);
        this.store = node.name();
        this.source = input.name();
        this.partitioner = writer.isPresent() ? writer.get().partitioner() : null;
        this.serializer = writer.isPresent() ? serializerOf(writer.get(), defaultKeys) : byBaseKey(ofStore);
        this.fallback = writer.isPresent() && !(serializer instanceof PartitionKeySerializer)
                ? ofTasks
                : () -> OutputPartitioner.DEFAULT;
        this.dropsWindow = writer.isPresent()
                && ofStore instanceof WindowedSerializer
                && !(serializer instanceof WindowedSerializer || serializer instanceof PartitionKeySerializer);
        this.firstTopic = writer.isPresent() && serializer.equals(ofStore)
                ? input.topics().getFirst().resolve(applicationId)
                : null;
    }

    /** Keeps the order of processing's calls, because a serializer may keep the schema id of the first topic that it gets. */
    void beforeSerializingForStore(Object key) {
        String topic = firstTopic;
        if (topic != null
                && StoredSerde.typeOf(new Serdes.WrapperSerde<>(serializer, null))
                        .isEmpty()) {
            hashed(topic, key);
        }
        firstTopic = null;
    }

    /** A foreign-key join's responses return to the partitions from which its subscriptions came. */
    private static SourceNode placingSource(TopologyNode node, Blueprint topology) {
        SourceNode source = sourceOf(node, topology);
        return writerOf(source, topology)
                .filter(sink -> topology.subscriptionsAnsweredBy(sink).isPresent())
                .flatMap(responses -> writerOf(sourceOf(responses, topology), topology))
                .map(subscriptions -> placingSource(subscriptions, topology))
                .orElse(source);
    }

    private static SourceNode sourceOf(TopologyNode node, Blueprint topology) {
        return node instanceof SourceNode source
                ? source
                : sourceOf(topology.nodes(node.parents().subList(0, 1)).getFirst(), topology);
    }

    private static Optional<SinkNode> writerOf(SourceNode source, Blueprint topology) {
        return topology.writersOf(source.topics()).stream().findFirst();
    }

    private static Serializer<?> serializerOf(SinkNode sink, Supplier<@Nullable Serde<?>> defaultKeys) {
        Serializer<?> own = sink.keySerializer();
        if (own instanceof DefaultSerdesAware aware) {
            aware.useDefaults(defaultKeys::get, () -> null); // this instance may never have run the sink
        }
        return own == null
                ? Objects.requireNonNull(defaultKeys.get(), () -> "sink " + sink.name() + " has no key serde")
                        .serializer()
                : own;
    }

    @SuppressWarnings("unchecked") // The keys are those of the serializer.
    private static Serializer<?> byBaseKey(Serializer<?> keys) {
        if (keys instanceof WindowedSerializer<?>) {
            Serializer<Windowed<Object>> base = ((WindowedSerializer<Object>) keys)::serializeBaseKey;
            return base;
        }
        return keys;
    }

    /**
     * Returns the partition of a key.
     *
     * @param given the caller's partitioner, if any
     * @param tasks the store's tasks, by partition
     */
    int partition(Object key, @Nullable StreamPartitioner<?, ?> given, List<TaskSpec> tasks) {
        if (tasks.size() == 1) {
            return 0;
        }
        TopicPartition last = lastInput(tasks);
        int count = last.partition() + 1;
        Set<Integer> chosen;
        try {
            Object inTopic = dropsWindow ? ((Windowed<?>) key).key() : key;
            chosen = (given == null
                            ? choice(partitioner, last.topic(), inTopic, count)
                            : choice(given, last.topic(), key, count))
                    .orElseGet(() -> Set.of(fallback.get()
                            .ruleFor(last.topic())
                            .partition(hashed(last.topic(), inTopic), null, count)));
        } catch (RuntimeException e) {
            throw new IllegalArgumentException(
                    "cannot find the partition of a key of store " + store + " in topic " + last.topic() + ": " + e
                            + ". Use withPartitioner, with a partitioner that needs only the store's key",
                    e);
        }
        int partition = chosen.size() == 1 ? chosen.iterator().next() : -1;
        if (partition < 0 || partition >= count) {
            throw new IllegalArgumentException("the partitioner chose " + chosen + " for a key of store " + store
                    + ": use withPartitioner, with one that chooses one partition from 0 to " + last.partition());
        }
        return partition;
    }

    /** Returns the source's highest partition. Other sources of its sub-topology may have more. */
    private TopicPartition lastInput(List<TaskSpec> tasks) {
        return Lists.reverse(tasks).stream()
                .flatMap(task -> task.inputs().entrySet().stream())
                .filter(input -> input.getValue().equals(source))
                .map(Map.Entry::getKey)
                .findFirst()
                .orElseThrow(() -> new StreamsRebalancingException("no topic matches source " + source + " yet"));
    }

    @SuppressWarnings({"unchecked", "NullAway"}) // A key of another type fails, and there is no value to choose by.
    private static Optional<Set<Integer>> choice(
            @Nullable StreamPartitioner<?, ?> by, String topic, Object key, int count) {
        return by == null
                ? Optional.empty()
                : ((StreamPartitioner<Object, Object>) by).partitions(topic, key, null, new RecordHeaders(), count);
    }

    @SuppressWarnings("unchecked") // as above
    private byte[] hashed(String topic, Object key) {
        byte[] bytes = serializer instanceof PartitionKeySerializer part
                ? part.partitionKey(topic, new RecordHeaders(), key)
                : ((Serializer<Object>) serializer).serialize(topic, new RecordHeaders(), key);
        return Objects.requireNonNull(bytes, "the key serializer returned null");
    }
}
