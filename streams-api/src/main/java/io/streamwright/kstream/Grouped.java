package io.streamwright.kstream;

import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/**
 * How records are grouped: the serdes for the repartition topic, if one is needed, and that topic's name. Immutable.
 *
 * @param <K> the keys of the groups
 * @param <V> the values
 */
public class Grouped<K extends @Nullable Object, V extends @Nullable Object> implements NamedOperation<Grouped<K, V>> {

    /** The key serde; null selects the configured default. */
    protected final @Nullable Serde<K> keySerde;

    /** The value serde; null selects the configured default. */
    protected final @Nullable Serde<V> valueSerde;

    /** The prefix of the repartition topic's name; null to use the name of the aggregation's store. */
    protected final @Nullable String name;

    private Grouped(@Nullable String name, @Nullable Serde<K> keySerde, @Nullable Serde<V> valueSerde) {
        this.name = name;
        this.keySerde = keySerde;
        this.valueSerde = valueSerde;
    }

    /** Creates a copy of the given options. */
    protected Grouped(Grouped<K, V> grouped) {
        this(grouped.name, grouped.keySerde, grouped.valueSerde);
    }

    /**
     * Creates grouping options with the given name. All aggregations of a named grouping share one repartition topic.
     *
     * @param name the name prefix of the repartition topic and its processor nodes; null to generate one
     */
    public static <K extends @Nullable Object, V extends @Nullable Object> Grouped<K, V> as(@Nullable String name) {
        return new Grouped<>(name, null, null);
    }

    /** Creates grouping options with the given key serde; null selects the configured default. */
    public static <K extends @Nullable Object, V extends @Nullable Object> Grouped<K, V> keySerde(
            @Nullable Serde<K> keySerde) {
        return new Grouped<>(null, keySerde, null);
    }

    /** Creates grouping options with the given value serde; null selects the configured default. */
    public static <K extends @Nullable Object, V extends @Nullable Object> Grouped<K, V> valueSerde(
            @Nullable Serde<V> valueSerde) {
        return new Grouped<>(null, null, valueSerde);
    }

    /**
     * Sets the prefix of the repartition topic's name and the serdes. A null name is generated, and a null serde
     * selects the configured default.
     */
    public static <K extends @Nullable Object, V extends @Nullable Object> Grouped<K, V> with(
            @Nullable String name, @Nullable Serde<K> keySerde, @Nullable Serde<V> valueSerde) {
        return new Grouped<>(name, keySerde, valueSerde);
    }

    /** Creates grouping options with the given serdes; a null serde selects the configured default. */
    public static <K extends @Nullable Object, V extends @Nullable Object> Grouped<K, V> with(
            @Nullable Serde<K> keySerde, @Nullable Serde<V> valueSerde) {
        return new Grouped<>(null, keySerde, valueSerde);
    }

    /** Returns a copy with the given name. */
    @Override
    public Grouped<K, V> withName(@Nullable String name) {
        return new Grouped<>(name, keySerde, valueSerde);
    }

    /** Returns a copy with the given key serde; null selects the configured default. */
    public Grouped<K, V> withKeySerde(@Nullable Serde<K> keySerde) {
        return new Grouped<>(name, keySerde, valueSerde);
    }

    /** Returns a copy with the given value serde; null selects the configured default. */
    public Grouped<K, V> withValueSerde(@Nullable Serde<V> valueSerde) {
        return new Grouped<>(name, keySerde, valueSerde);
    }
}
