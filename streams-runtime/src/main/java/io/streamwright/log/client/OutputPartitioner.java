package io.streamwright.log.client;

import io.streamwright.StreamsConfig;
import io.streamwright.loop.LastSteps;
import io.streamwright.loop.Owner;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.kafka.clients.producer.Partitioner;
import org.apache.kafka.clients.producer.ProducerConfig;
import org.apache.kafka.common.Cluster;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.PartitionInfo;
import org.apache.kafka.common.config.AbstractConfig;
import org.apache.kafka.common.config.ConfigDef;
import org.jspecify.annotations.Nullable;

/**
 * Applies the producer's partitioner settings to the records for which no {@code StreamPartitioner} has chosen a partition.
 *
 * <p>The producer cannot do that, because a task needs each record's partition before it commits. The user's partitioner
 * sees the topics written so far, with all partitions available on a placeholder broker.
 *
 * <p>Thread-safe: one lock, which is taken only for a user's partitioner. Each worker has {@linkplain #ofWorker its own}, as each producer of
 * Kafka Streams has.
 */
public final class OutputPartitioner implements AutoCloseable {
    /** The result for a record that may go to any partition. No valid partition is negative. */
    public static final int ANY = Integer.MIN_VALUE;

    public static final OutputPartitioner DEFAULT = new OutputPartitioner(() -> null, _ -> false);

    private final Supplier<@Nullable Partitioner> newCustom;
    private final @Nullable Partitioner custom;
    private final Predicate<String> ignoresKeys;
    private final Map<String, Integer> partitionCounts = new HashMap<>();
    private final Map<Thread, OutputPartitioner> ofWorkers = new HashMap<>();
    private Cluster cluster = Cluster.empty();

    private OutputPartitioner(Supplier<@Nullable Partitioner> newCustom, Predicate<String> ignoresKeys) {
        this.newCustom = newCustom;
        this.custom = newCustom.get();
        this.ignoresKeys = ignoresKeys;
    }

    /**
     * Creates and configures the partitioner of an application.
     *
     * @param isInput whether the application reads a topic, whose keys must then stay together
     */
    public static OutputPartitioner of(StreamsConfig config, Predicate<String> isInput) {
        AbstractConfig settings = settingsIn(config);
        boolean ignoresKeys = settings.getBoolean(ProducerConfig.PARTITIONER_IGNORE_KEYS_CONFIG);
        return new OutputPartitioner(
                () -> settings.getConfiguredInstance(ProducerConfig.PARTITIONER_CLASS_CONFIG, Partitioner.class),
                topic -> ignoresKeys && !isInput.test(topic));
    }

    /** Returns whether {@code partitioner.class} is set. */
    public static boolean isCustom(StreamsConfig config) {
        return producerSettings(config).containsKey(ProducerConfig.PARTITIONER_CLASS_CONFIG);
    }

    private static AbstractConfig settingsIn(StreamsConfig config) {
        var definitions = new ConfigDef()
                .define(
                        ProducerConfig.PARTITIONER_CLASS_CONFIG,
                        ConfigDef.Type.CLASS,
                        null,
                        ConfigDef.Importance.LOW,
                        "")
                .define(
                        ProducerConfig.PARTITIONER_IGNORE_KEYS_CONFIG,
                        ConfigDef.Type.BOOLEAN,
                        false,
                        ConfigDef.Importance.LOW,
                        "");
        return new AbstractConfig(definitions, producerSettings(config), false);
    }

    private static Map<String, Object> producerSettings(StreamsConfig config) {
        return config.getProducerConfigs(config.applicationId() + "-producer");
    }

    /** Returns the calling worker's partitioner, which is closed with this one. */
    public synchronized OutputPartitioner ofWorker() {
        return custom == null
                ? this
                : ofWorkers.computeIfAbsent(Owner.caller(), _ -> new OutputPartitioner(newCustom, ignoresKeys));
    }

    /** Returns the rule for one topic. */
    public Rule ruleFor(String topic) {
        Partitioner own = custom;
        if (own != null) {
            return (key, value, count) -> ask(own, topic, key, value, count);
        }
        boolean spreads = ignoresKeys.test(topic);
        return (key, _, count) -> key == null || spreads ? ANY : KeyPartitioner.partition(key, count);
    }

    /** As in Kafka Streams, whose producer gets serialized records, the key and value objects are the bytes. */
    private synchronized int ask(
            Partitioner own, String topic, byte @Nullable [] key, byte @Nullable [] value, int count) {
        if (!Objects.equals(partitionCounts.put(topic, count), count)) {
            Node[] brokers = {new Node(0, "", 0)};
            List<PartitionInfo> partitions = new ArrayList<>();
            partitionCounts.forEach((name, size) -> IntStream.range(0, size)
                    .forEach(number -> partitions.add(new PartitionInfo(name, number, brokers[0], brokers, brokers))));
            cluster = new Cluster("", List.of(brokers), partitions, Set.of(), Set.of());
        }
        return own.partition(topic, key, key, value, value, cluster);
    }

    @Override
    public synchronized void close() {
        if (custom != null) {
            List<Runnable> steps = new ArrayList<>(List.of(custom::close));
            ofWorkers.values().forEach(own -> steps.add(own::close));
            LastSteps.take(steps);
        }
    }

    /** Chooses among the partitions of one topic. */
    public interface Rule {
        /** Returns {@link #ANY} or a partition, which a user's partitioner may have chosen outside the topic. */
        int partition(byte @Nullable [] key, byte @Nullable [] value, int count);
    }
}
