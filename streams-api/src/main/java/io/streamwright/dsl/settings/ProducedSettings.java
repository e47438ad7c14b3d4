package io.streamwright.dsl.settings;

import static java.util.Objects.requireNonNull;

import io.streamwright.kstream.Produced;
import io.streamwright.processor.StreamPartitioner;
import org.jspecify.annotations.Nullable;

/** Gives the DSL read access to a {@link Produced}. */
public final class ProducedSettings<K extends @Nullable Object, V extends @Nullable Object> extends Produced<K, V> {

    public ProducedSettings(Produced<K, V> produced) {
        super(requireNonNull(produced, "produced cannot be null"));
    }

    /** Returns the user-provided name, or null. */
    @Nullable
    public String name() {
        return NamedSettings.checked(processorName);
    }

    public SerdePair<K, V> serdes() {
        return new SerdePair<>(keySerde, valueSerde);
    }

    /** Returns the custom partitioner, or null. */
    @Nullable
    public StreamPartitioner<?, ?> partitioner() {
        return partitioner;
    }
}
