package io.streamwright.dsl.settings;

import static java.util.Objects.requireNonNull;

import io.streamwright.kstream.Named;
import org.jspecify.annotations.Nullable;

/** Gives the DSL read access to a {@link Named}. */
public final class NamedSettings extends Named {

    private NamedSettings(Named named) {
        super(named);
    }

    private NamedSettings(@Nullable String name) {
        super(name);
    }

    /**
     * Validates a name by the rules of {@link Named} and returns it. Null is allowed.
     *
     * @throws io.streamwright.errors.TopologyException if the name cannot be part of a topic name
     */
    public static @Nullable String checked(@Nullable String name) {
        return new NamedSettings(name).name;
    }

    /** Returns a given name with a suffix; null if none was given. */
    public static @Nullable String suffixed(@Nullable String given, String suffix) {
        return given == null ? null : checked(given + suffix);
    }

    /** Returns the user-provided name, or null. */
    public static @Nullable String nameOf(Named named) {
        return new NamedSettings(requireNonNull(named, "named cannot be null")).name;
    }
}
