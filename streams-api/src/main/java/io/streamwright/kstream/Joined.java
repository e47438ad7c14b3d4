package io.streamwright.kstream;

import java.time.Duration;
import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/**
 * How a stream is joined with a table: the serdes for the repartition topic, if the stream needs one, and the name of that topic and of
 * the join. Immutable.
 *
 * @param <K> the keys
 * @param <VLeft> the values of the stream
 * @param <VRight> the values of the table
 */
public class Joined<K extends @Nullable Object, VLeft extends @Nullable Object, VRight extends @Nullable Object>
        implements NamedOperation<Joined<K, VLeft, VRight>> {

    /** The key serde; null inherits from the stream, or else from the configuration. */
    protected final @Nullable Serde<K> keySerde;

    /** The serde of the stream's values; null inherits from the stream, or else from the configuration. */
    protected final @Nullable Serde<VLeft> leftValueSerde;

    /** The table's value serde; ignored, because the table has its own. */
    protected final @Nullable Serde<VRight> rightValueSerde;

    /** The join's name, which also prefixes the repartition topic's name; null to generate one. */
    protected final @Nullable String name;

    /** How long stream records are buffered to wait for out-of-order table updates; null for no buffering. */
    protected final @Nullable Duration gracePeriod;

    private Joined(
            @Nullable Serde<K> keySerde,
            @Nullable Serde<VLeft> leftValueSerde,
            @Nullable Serde<VRight> rightValueSerde,
            @Nullable String name,
            @Nullable Duration gracePeriod) {
        this.keySerde = keySerde;
        this.leftValueSerde = leftValueSerde;
        this.rightValueSerde = rightValueSerde;
        this.name = name;
        this.gracePeriod = gracePeriod;
    }

    /** Creates a copy of the given options. */
    protected Joined(Joined<K, VLeft, VRight> joined) {
        this(joined.keySerde, joined.leftValueSerde, joined.rightValueSerde, joined.name, joined.gracePeriod);
    }

    /** Sets the serdes. A null serde is inherited from upstream, or else from the configuration. */
    public static <K extends @Nullable Object, VLeft extends @Nullable Object, VRight extends @Nullable Object>
            Joined<K, VLeft, VRight> with(
                    @Nullable Serde<K> keySerde,
                    @Nullable Serde<VLeft> leftValueSerde,
                    @Nullable Serde<VRight> rightValueSerde) {
        return new Joined<>(keySerde, leftValueSerde, rightValueSerde, null, null);
    }

    /** Sets the serdes and name. A null serde is inherited from the stream, and a null name is generated. */
    public static <K extends @Nullable Object, VLeft extends @Nullable Object, VRight extends @Nullable Object>
            Joined<K, VLeft, VRight> with(
                    @Nullable Serde<K> keySerde,
                    @Nullable Serde<VLeft> leftValueSerde,
                    @Nullable Serde<VRight> rightValueSerde,
                    @Nullable String name) {
        return new Joined<>(keySerde, leftValueSerde, rightValueSerde, name, null);
    }

    /**
     * Sets all options. A null serde is inherited from the stream, or else from the configuration.
     *
     * @param rightValueSerde ignored, because the table has its own
     * @param name null to generate one
     * @param gracePeriod how long stream records wait for out-of-order updates of a versioned table; null for no
     *     buffering
     */
    public static <K extends @Nullable Object, VLeft extends @Nullable Object, VRight extends @Nullable Object>
            Joined<K, VLeft, VRight> with(
                    @Nullable Serde<K> keySerde,
                    @Nullable Serde<VLeft> leftValueSerde,
                    @Nullable Serde<VRight> rightValueSerde,
                    @Nullable String name,
                    @Nullable Duration gracePeriod) {
        return new Joined<>(keySerde, leftValueSerde, rightValueSerde, name, gracePeriod);
    }

    /** Creates join options with the given key serde; null inherits from the stream, or else from the configuration. */
    public static <K extends @Nullable Object, VLeft extends @Nullable Object, VRight extends @Nullable Object>
            Joined<K, VLeft, VRight> keySerde(@Nullable Serde<K> keySerde) {
        return new Joined<>(keySerde, null, null, null, null);
    }

    /**
     * Creates join options with the given serde for the stream's values; null inherits from the stream, or else from
     * the configuration.
     */
    public static <K extends @Nullable Object, VLeft extends @Nullable Object, VRight extends @Nullable Object>
            Joined<K, VLeft, VRight> valueSerde(@Nullable Serde<VLeft> leftValueSerde) {
        return new Joined<>(null, leftValueSerde, null, null, null);
    }

    /** Sets the serde of the table's values. */
    public static <K extends @Nullable Object, VLeft extends @Nullable Object, VRight extends @Nullable Object>
            Joined<K, VLeft, VRight> otherValueSerde(@Nullable Serde<VRight> rightValueSerde) {
        return new Joined<>(null, null, rightValueSerde, null, null);
    }

    /** Creates options that name the join and its repartition topic; null generates a name. */
    public static <K extends @Nullable Object, VLeft extends @Nullable Object, VRight extends @Nullable Object>
            Joined<K, VLeft, VRight> as(@Nullable String name) {
        return new Joined<>(null, null, null, name, null);
    }

    /** Returns a copy with the given key serde. */
    public Joined<K, VLeft, VRight> withKeySerde(@Nullable Serde<K> keySerde) {
        return new Joined<>(keySerde, leftValueSerde, rightValueSerde, name, gracePeriod);
    }

    /** Returns a copy with the given value serde for the left stream. */
    public Joined<K, VLeft, VRight> withValueSerde(@Nullable Serde<VLeft> leftValueSerde) {
        return new Joined<>(keySerde, leftValueSerde, rightValueSerde, name, gracePeriod);
    }

    /** Returns a copy with the given value serde for the table. */
    public Joined<K, VLeft, VRight> withOtherValueSerde(@Nullable Serde<VRight> rightValueSerde) {
        return new Joined<>(keySerde, leftValueSerde, rightValueSerde, name, gracePeriod);
    }

    /** Returns a copy with the given name. */
    @Override
    public Joined<K, VLeft, VRight> withName(@Nullable String name) {
        return new Joined<>(keySerde, leftValueSerde, rightValueSerde, name, gracePeriod);
    }

    /**
     * Returns a copy with the given grace period, for which stream records are buffered to wait for out-of-order
     * updates of a versioned table; null for no buffering.
     */
    public Joined<K, VLeft, VRight> withGracePeriod(@Nullable Duration gracePeriod) {
        return new Joined<>(keySerde, leftValueSerde, rightValueSerde, name, gracePeriod);
    }

    /**
     * Returns the grace period, or null.
     *
     * @deprecated keep your own reference instead
     */
    @Deprecated
    public @Nullable Duration gracePeriod() {
        return gracePeriod;
    }

    /**
     * Returns the key serde, or null.
     *
     * @deprecated keep your own reference instead
     */
    @Deprecated
    public @Nullable Serde<K> keySerde() {
        return keySerde;
    }

    /**
     * Returns the left value serde, or null.
     *
     * @deprecated keep your own reference instead
     */
    @Deprecated
    public @Nullable Serde<VLeft> valueSerde() {
        return leftValueSerde;
    }

    /**
     * Returns the right value serde, or null.
     *
     * @deprecated keep your own reference instead
     */
    @Deprecated
    public @Nullable Serde<VRight> otherValueSerde() {
        return rightValueSerde;
    }
}
