package io.streamwright.dsl.settings;

import io.streamwright.kstream.Consumed;
import org.jspecify.annotations.Nullable;

/** Gives the DSL read access to a {@link Consumed}. */
public final class ConsumedSettings<K extends @Nullable Object, V extends @Nullable Object> extends Consumed<K, V> {

    public ConsumedSettings(Consumed<K, V> consumed) {
        super(consumed);
    }

    /** Returns the user-provided name, or null. */
    @Nullable
    public String name() {
        return NamedSettings.checked(processorName);
    }

    public SerdePair<K, V> serdes() {
        return new SerdePair<>(keySerde, valueSerde);
    }

    /** Returns the source settings with the given serdes. */
    public Consumption consumption(SerdePair<K, V> serdes) {
        return new Consumption(serdes, timestampExtractor, resetPolicy, loadFirst);
    }
}
