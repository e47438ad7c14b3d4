package io.streamwright.dsl.settings;

import io.streamwright.errors.TopologyException;
import io.streamwright.kstream.Repartitioned;
import io.streamwright.processor.StreamPartitioner;
import io.streamwright.settings.Strictness;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/** Gives the DSL read access to a {@link Repartitioned}. */
public final class RepartitionedSettings<K extends @Nullable Object, V extends @Nullable Object>
        extends Repartitioned<K, V> {

    public RepartitionedSettings(Repartitioned<K, V> repartitioned) {
        super(repartitioned);
    }

    /** Returns the user-provided name, or null. */
    @Nullable
    public String name() {
        return NamedSettings.checked(name);
    }

    public SerdePair<K, V> serdes() {
        return new SerdePair<>(keySerde, valueSerde);
    }

    /** Returns the custom partitioner, or null. */
    @Nullable
    public StreamPartitioner<?, ?> partitioner() {
        return partitioner;
    }

    /** Returns the requested number of partitions, if any. */
    public OptionalInt partitions() {
        if (numberOfPartitions == null) {
            return OptionalInt.empty();
        }
        if (numberOfPartitions < 1) {
            Strictness.byDefault()
                    .reject(new TopologyException("a repartition topic cannot have " + numberOfPartitions
                            + " partitions: give at least one, or omit the number"));
            return OptionalInt.empty();
        }
        return OptionalInt.of(numberOfPartitions);
    }
}
