package io.streamwright.kstream;

import io.streamwright.processor.StreamPartitioner;
import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/**
 * Options for repartitioning a stream. Immutable.
 *
 * @param <K> the keys
 * @param <V> the values
 */
public class Repartitioned<K extends @Nullable Object, V extends @Nullable Object>
        implements NamedOperation<Repartitioned<K, V>> {

    /** The prefix of the repartition topic's name; null to have one generated. */
    protected final @Nullable String name;

    /** The repartition topic's key serde; null inherits it from the stream. */
    protected final @Nullable Serde<K> keySerde;

    /** The repartition topic's value serde; null inherits it from the stream. */
    protected final @Nullable Serde<V> valueSerde;

    /** The topic's partition count; null derives it from the upstream topics. */
    protected final @Nullable Integer numberOfPartitions;

    /** The repartition topic's partitioner; null partitions by the hash of the serialized key. */
    protected final @Nullable StreamPartitioner<K, V> partitioner;

    private Repartitioned(
            @Nullable String name,
            @Nullable Serde<K> keySerde,
            @Nullable Serde<V> valueSerde,
            @Nullable Integer numberOfPartitions,
            @Nullable StreamPartitioner<K, V> partitioner) {
        this.name = name;
        this.keySerde = keySerde;
        this.valueSerde = valueSerde;
        this.numberOfPartitions = numberOfPartitions;
        this.partitioner = partitioner;
    }

    /** Creates a copy of the given options. */
    protected Repartitioned(Repartitioned<K, V> repartitioned) {
        this(
                repartitioned.name,
                repartitioned.keySerde,
                repartitioned.valueSerde,
                repartitioned.numberOfPartitions,
                repartitioned.partitioner);
    }

    /**
     * Creates repartition options with the given name.
     *
     * @param name the name prefix of the repartition topic and its processor nodes; null to generate one
     */
    public static <K extends @Nullable Object, V extends @Nullable Object> Repartitioned<K, V> as(
            @Nullable String name) {
        return new Repartitioned<>(name, null, null, null, null);
    }

    /** Creates repartition options with the given serdes. A null serde is inherited from the stream. */
    public static <K extends @Nullable Object, V extends @Nullable Object> Repartitioned<K, V> with(
            @Nullable Serde<K> keySerde, @Nullable Serde<V> valueSerde) {
        return new Repartitioned<>(null, keySerde, valueSerde, null, null);
    }

    /** Sets the partitioner; null partitions by the hash of the serialized key. */
    public static <K extends @Nullable Object, V extends @Nullable Object> Repartitioned<K, V> streamPartitioner(
            @Nullable StreamPartitioner<K, V> partitioner) {
        return new Repartitioned<>(null, null, null, null, partitioner);
    }

    /** Sets how many partitions the topic gets. */
    public static <K extends @Nullable Object, V extends @Nullable Object> Repartitioned<K, V> numberOfPartitions(
            int numberOfPartitions) {
        return new Repartitioned<>(null, null, null, numberOfPartitions, null);
    }

    /** Returns a copy with the given name. */
    @Override
    public Repartitioned<K, V> withName(@Nullable String name) {
        return new Repartitioned<>(name, keySerde, valueSerde, numberOfPartitions, partitioner);
    }

    /** Returns a copy with the given number of partitions. */
    public Repartitioned<K, V> withNumberOfPartitions(int numberOfPartitions) {
        return new Repartitioned<>(name, keySerde, valueSerde, numberOfPartitions, partitioner);
    }

    /** Returns a copy with the given key serde; null inherits the stream's. */
    public Repartitioned<K, V> withKeySerde(@Nullable Serde<K> keySerde) {
        return new Repartitioned<>(name, keySerde, valueSerde, numberOfPartitions, partitioner);
    }

    /** Returns a copy with the given value serde; null inherits the stream's. */
    public Repartitioned<K, V> withValueSerde(@Nullable Serde<V> valueSerde) {
        return new Repartitioned<>(name, keySerde, valueSerde, numberOfPartitions, partitioner);
    }

    /** Returns a copy with the given partitioner; null partitions by the hash of the serialized key. */
    public Repartitioned<K, V> withStreamPartitioner(@Nullable StreamPartitioner<K, V> partitioner) {
        return new Repartitioned<>(name, keySerde, valueSerde, numberOfPartitions, partitioner);
    }
}
