package io.streamwright.kstream;

import static java.util.Objects.requireNonNull;

import io.streamwright.processor.StreamPartitioner;
import java.util.Objects;
import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/**
 * Options for writing to a topic. Unset options are inherited from the stream, or else from the configuration. The
 * stream copies the options when it receives them.
 *
 * <p>The {@code with} methods modify and return this object. Use it only on the thread that builds the topology.
 *
 * @param <K> the keys
 * @param <V> the values
 */
public class Produced<K extends @Nullable Object, V extends @Nullable Object>
        implements NamedOperation<Produced<K, V>> {

    /** The key serde; null inherits the stream's key serde. */
    protected @Nullable Serde<K> keySerde;

    /** The value serde; null inherits the stream's value serde. */
    protected @Nullable Serde<V> valueSerde;

    /** The partitioner of the output records; null partitions by the hash of the serialized key. */
    protected @Nullable StreamPartitioner<? super K, ? super V> partitioner;

    /** The name of the sink; null to have one generated. */
    protected @Nullable String processorName;

    private Produced(
            @Nullable Serde<K> keySerde,
            @Nullable Serde<V> valueSerde,
            @Nullable StreamPartitioner<? super K, ? super V> partitioner,
            @Nullable String processorName) {
        this.keySerde = keySerde;
        this.valueSerde = valueSerde;
        this.partitioner = partitioner;
        this.processorName = processorName;
    }

    /** Creates a copy of the given options. */
    protected Produced(Produced<K, V> produced) {
        this(produced.keySerde, produced.valueSerde, produced.partitioner, produced.processorName);
    }

    /** Creates sink options with the given serdes. A null serde is inherited from the stream. */
    public static <K extends @Nullable Object, V extends @Nullable Object> Produced<K, V> with(
            @Nullable Serde<K> keySerde, @Nullable Serde<V> valueSerde) {
        return new Produced<>(keySerde, valueSerde, null, null);
    }

    /**
     * Creates sink options with the given serdes and partitioner. A null serde is inherited from the stream, and a null
     * partitioner partitions by the hash of the serialized key.
     */
    public static <K extends @Nullable Object, V extends @Nullable Object> Produced<K, V> with(
            @Nullable Serde<K> keySerde,
            @Nullable Serde<V> valueSerde,
            @Nullable StreamPartitioner<? super K, ? super V> partitioner) {
        return new Produced<>(keySerde, valueSerde, partitioner, null);
    }

    /** Sets the name of the sink. */
    public static <K extends @Nullable Object, V extends @Nullable Object> Produced<K, V> as(
            @Nullable String processorName) {
        return new Produced<>(null, null, null, processorName);
    }

    /** Creates sink options with the given key serde; null inherits it from the stream. */
    public static <K extends @Nullable Object, V extends @Nullable Object> Produced<K, V> keySerde(
            @Nullable Serde<K> keySerde) {
        return new Produced<>(keySerde, null, null, null);
    }

    /** Creates sink options with the given value serde; null inherits it from the stream. */
    public static <K extends @Nullable Object, V extends @Nullable Object> Produced<K, V> valueSerde(
            @Nullable Serde<V> valueSerde) {
        return new Produced<>(null, valueSerde, null, null);
    }

    /** Sets the partitioner; null partitions by the hash of the serialized key. */
    public static <K extends @Nullable Object, V extends @Nullable Object> Produced<K, V> streamPartitioner(
            @Nullable StreamPartitioner<? super K, ? super V> partitioner) {
        return new Produced<>(null, null, partitioner, null);
    }

    /** Sets the partitioner; null partitions by the hash of the serialized key. Returns this. */
    public Produced<K, V> withStreamPartitioner(@Nullable StreamPartitioner<? super K, ? super V> partitioner) {
        this.partitioner = partitioner;
        return this;
    }

    /** Sets the value serde; null inherits it from the stream. Returns this. */
    public Produced<K, V> withValueSerde(@Nullable Serde<V> valueSerde) {
        this.valueSerde = valueSerde;
        return this;
    }

    /** Sets the key serde; null inherits it from the stream. Returns this. */
    public Produced<K, V> withKeySerde(@Nullable Serde<K> keySerde) {
        this.keySerde = keySerde;
        return this;
    }

    /** Sets the name of the sink. Returns this. */
    @Override
    public Produced<K, V> withName(String name) {
        this.processorName = requireNonNull(name, "name cannot be null");
        return this;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other
                || (other instanceof Produced<?, ?> that
                        && Objects.equals(keySerde, that.keySerde)
                        && Objects.equals(valueSerde, that.valueSerde)
                        && Objects.equals(partitioner, that.partitioner)
                        && Objects.equals(processorName, that.processorName));
    }

    @Override
    public int hashCode() {
        return Objects.hash(keySerde, valueSerde, partitioner, processorName);
    }
}
