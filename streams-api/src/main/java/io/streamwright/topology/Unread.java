package io.streamwright.topology;

import java.util.function.Supplier;

/**
 * A result that was taken from a store and is not deserialized yet. Read it within {@link OperatorNotes#emit}, so that a
 * failing deserializer costs only this result.
 */
public record Unread<T>(Supplier<HeldResult> held, Supplier<T> reader) {
    public T read() {
        return reader.get();
    }
}
