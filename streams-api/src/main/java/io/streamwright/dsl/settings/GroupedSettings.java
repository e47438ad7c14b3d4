package io.streamwright.dsl.settings;

import static java.util.Objects.requireNonNull;

import io.streamwright.kstream.Grouped;
import org.jspecify.annotations.Nullable;

/** Gives the DSL read access to a {@link Grouped}. */
public final class GroupedSettings<K extends @Nullable Object, V extends @Nullable Object> extends Grouped<K, V> {

    public GroupedSettings(Grouped<K, V> grouped) {
        super(requireNonNull(grouped, "grouped cannot be null"));
    }

    /** Returns the user-provided name, or null. */
    @Nullable
    public String name() {
        return NamedSettings.checked(name);
    }

    public SerdePair<K, V> serdes() {
        return new SerdePair<>(keySerde, valueSerde);
    }
}
