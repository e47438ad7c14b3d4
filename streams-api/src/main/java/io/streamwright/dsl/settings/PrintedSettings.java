package io.streamwright.dsl.settings;

import static java.util.Objects.requireNonNull;

import io.streamwright.dsl.operator.stateless.PrintRecords;
import io.streamwright.kstream.Printed;
import org.jspecify.annotations.Nullable;

/** Gives the DSL read access to a {@link Printed}. */
public final class PrintedSettings<K extends @Nullable Object, V extends @Nullable Object> extends Printed<K, V> {

    public PrintedSettings(Printed<K, V> printed) {
        super(requireNonNull(printed, "printed cannot be null"));
    }

    /** Returns the user-provided name, or null. */
    @Nullable
    public String name() {
        return NamedSettings.checked(processorName);
    }

    /** Returns the print action, labeled with the node name {@code stream} unless the user set a label. */
    public PrintRecords<K, V> printer(String stream) {
        return new PrintRecords<>(outputStream, label != null ? label : stream, mapper);
    }
}
