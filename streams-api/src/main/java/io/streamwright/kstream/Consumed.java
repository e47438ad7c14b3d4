package io.streamwright.kstream;

import static java.util.Objects.requireNonNull;

import io.streamwright.AutoOffsetReset;
import io.streamwright.Topology;
import io.streamwright.processor.TimestampExtractor;
import io.streamwright.settings.Dialect;
import java.util.Objects;
import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/**
 * Options for reading a topic. Unset options fall back to the application's configuration. The builder copies the
 * options when it receives them.
 *
 * <p>The {@code with} methods modify and return this object. Use it only on the thread that builds the topology.
 *
 * @param <K> the keys
 * @param <V> the values
 */
public class Consumed<K extends @Nullable Object, V extends @Nullable Object>
        implements NamedOperation<Consumed<K, V>> {

    /** Reads keys; null: the configured default. */
    protected @Nullable Serde<K> keySerde;

    /** Reads values; null: the configured default. */
    protected @Nullable Serde<V> valueSerde;

    /** The timestamp extractor; null selects the configured default. */
    protected @Nullable TimestampExtractor timestampExtractor;

    /** Where to start without a committed offset; null: as configured. */
    protected @Nullable AutoOffsetReset resetPolicy;

    /**
     * The reset policy as a deprecated method received it, for subclasses.
     *
     * @deprecated use {@link #resetPolicy}
     */
    @Deprecated
    protected Topology.@Nullable AutoOffsetReset legacyResetPolicy;

    /** The name of the source; null to have one generated. */
    protected @Nullable String processorName;

    /** Whether stream-table joins wait until the topic is read to its end. */
    protected boolean loadFirst;

    private Consumed(
            @Nullable Serde<K> keySerde,
            @Nullable Serde<V> valueSerde,
            @Nullable TimestampExtractor timestampExtractor,
            @Nullable AutoOffsetReset resetPolicy,
            @Nullable String processorName) {
        this.keySerde = keySerde;
        this.valueSerde = valueSerde;
        this.timestampExtractor = timestampExtractor;
        this.resetPolicy = resetPolicy;
        this.processorName = processorName;
    }

    /** Copies settings. */
    protected Consumed(Consumed<K, V> consumed) {
        this(
                consumed.keySerde,
                consumed.valueSerde,
                consumed.timestampExtractor,
                consumed.resetPolicy,
                consumed.processorName);
        this.loadFirst = consumed.loadFirst;
        this.legacyResetPolicy = consumed.legacyResetPolicy;
    }

    /**
     * Creates options with the given serdes, timestamp extractor and offset reset policy. A null argument selects the
     * configured default.
     *
     * @param resetPolicy where to start without a committed offset
     */
    public static <K extends @Nullable Object, V extends @Nullable Object> Consumed<K, V> with(
            @Nullable Serde<K> keySerde,
            @Nullable Serde<V> valueSerde,
            @Nullable TimestampExtractor timestampExtractor,
            @Nullable AutoOffsetReset resetPolicy) {
        return new Consumed<>(keySerde, valueSerde, timestampExtractor, resetPolicy, null);
    }

    /** Sets the serdes; null: the configured default. */
    public static <K extends @Nullable Object, V extends @Nullable Object> Consumed<K, V> with(
            @Nullable Serde<K> keySerde, @Nullable Serde<V> valueSerde) {
        return new Consumed<>(keySerde, valueSerde, null, null, null);
    }

    /** Sets the timestamp extractor; null selects the configured default. */
    public static <K extends @Nullable Object, V extends @Nullable Object> Consumed<K, V> with(
            @Nullable TimestampExtractor timestampExtractor) {
        return new Consumed<>(null, null, timestampExtractor, null, null);
    }

    /** Sets where to start without a committed offset; null: as configured. */
    public static <K extends @Nullable Object, V extends @Nullable Object> Consumed<K, V> with(
            @Nullable AutoOffsetReset resetPolicy) {
        return new Consumed<>(null, null, null, resetPolicy, null);
    }

    /**
     * Sets serdes, timestamp extractor and reset policy.
     *
     * @deprecated use {@link AutoOffsetReset}
     */
    @Deprecated
    public static <K extends @Nullable Object, V extends @Nullable Object> Consumed<K, V> with(
            @Nullable Serde<K> keySerde,
            @Nullable Serde<V> valueSerde,
            @Nullable TimestampExtractor timestampExtractor,
            Topology.@Nullable AutoOffsetReset resetPolicy) {
        return new Consumed<>(keySerde, valueSerde, timestampExtractor, null, null).withOffsetResetPolicy(resetPolicy);
    }

    /**
     * Sets the reset policy.
     *
     * @deprecated use {@link AutoOffsetReset}
     */
    @Deprecated
    public static <K extends @Nullable Object, V extends @Nullable Object> Consumed<K, V> with(
            Topology.@Nullable AutoOffsetReset resetPolicy) {
        return with(null, null, null, resetPolicy);
    }

    /**
     * Creates options that name the source node. For a table, the name goes to the table's processor, and the source
     * node gets it with {@code -source} appended.
     */
    public static <K extends @Nullable Object, V extends @Nullable Object> Consumed<K, V> as(
            @Nullable String processorName) {
        return new Consumed<>(null, null, null, null, processorName);
    }

    /** Sets the key serde; null: the configured default. Returns this. */
    public Consumed<K, V> withKeySerde(@Nullable Serde<K> keySerde) {
        Consumed<K, V> changed = toChange();
        changed.keySerde = keySerde;
        return changed;
    }

    /** Sets the value serde; null: the configured default. Returns this. */
    public Consumed<K, V> withValueSerde(@Nullable Serde<V> valueSerde) {
        Consumed<K, V> changed = toChange();
        changed.valueSerde = valueSerde;
        return changed;
    }

    /** Sets the timestamp extractor; null selects the configured default. Returns this. */
    public Consumed<K, V> withTimestampExtractor(@Nullable TimestampExtractor timestampExtractor) {
        Consumed<K, V> changed = toChange();
        changed.timestampExtractor = timestampExtractor;
        return changed;
    }

    /** Sets where to start without a committed offset; null: as configured. Returns this. */
    public Consumed<K, V> withOffsetResetPolicy(@Nullable AutoOffsetReset resetPolicy) {
        Consumed<K, V> changed = toChange();
        changed.resetPolicy = resetPolicy;
        return changed;
    }

    /**
     * Sets the reset policy.
     *
     * @deprecated use {@link AutoOffsetReset}
     */
    @Deprecated
    public Consumed<K, V> withOffsetResetPolicy(Topology.@Nullable AutoOffsetReset resetPolicy) {
        // Converts by name, because the replacement jar declares the argument's type as an enum.
        AutoOffsetReset policy = resetPolicy == null
                ? null
                : resetPolicy.name().equals("LATEST") ? AutoOffsetReset.latest() : AutoOffsetReset.earliest();
        Consumed<K, V> changed = withOffsetResetPolicy(policy);
        changed.legacyResetPolicy = resetPolicy;
        return changed;
    }

    /**
     * Loads the tables that this source feeds before a stream is joined with them, whatever the timestamps. Each time
     * a task starts, its stream records wait until the topic is read to its current end, also if the rows are
     * repartitioned on their way to the join. Later updates are processed in timestamp order. Use it to join historical
     * records with today's table. Not in Kafka Streams.
     *
     * <p>An application refuses this option on a source whose table no stream can wait for. It has no effect on a
     * global table or store, which is always loaded first.
     *
     * <p>Behind a repartition it needs watermarks. The loaded rows advance the task's stream time, for punctuations,
     * time to live and the history of a versioned table.
     *
     * @return this
     */
    public Consumed<K, V> withLoadFirst() {
        Consumed<K, V> changed = toChange();
        changed.loadFirst = true;
        return changed;
    }

    /** Sets the name of the source. Returns this. */
    @Override
    public Consumed<K, V> withName(String processorName) {
        Consumed<K, V> changed = toChange();
        changed.processorName = requireNonNull(processorName, "processor name cannot be null");
        return changed;
    }

    /** Kafka Streams changes a copy, and Streamwright's own API the object itself. */
    private Consumed<K, V> toChange() {
        return Dialect.CURRENT.consumedToChange(this, () -> new Consumed<>(this));
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other
                || (other instanceof Consumed<?, ?> that
                        && Objects.equals(keySerde, that.keySerde)
                        && Objects.equals(valueSerde, that.valueSerde)
                        && Objects.equals(timestampExtractor, that.timestampExtractor)
                        && Objects.equals(resetPolicy, that.resetPolicy)
                        && Objects.equals(processorName, that.processorName)
                        && loadFirst == that.loadFirst);
    }

    @Override
    public int hashCode() {
        return Objects.hash(keySerde, valueSerde, timestampExtractor, resetPolicy, processorName, loadFirst);
    }
}
