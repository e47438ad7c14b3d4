package io.streamwright.dsl.operator;

import org.jspecify.annotations.Nullable;

/**
 * A row update as forwarded between table operators.
 *
 * @param newValue null if the row is deleted
 * @param oldValue null if there was no row, or no downstream operator needs old values
 * @param latest false for an out-of-order update to a versioned table (KIP-914)
 */
public record Change<V>(@Nullable V newValue, @Nullable V oldValue, boolean latest) {

    /** Creates an ordinary update, as opposed to an out-of-order update of a versioned table. */
    public Change(@Nullable V newValue, @Nullable V oldValue) {
        this(newValue, oldValue, true);
    }
}
