package io.streamwright.dsl.operator;

import org.jspecify.annotations.Nullable;

/**
 * A row update as forwarded between table operators.
 *
 * <p>An operator without a store sends a <i>check</i> in place of an update that changes nothing by its present functions. A store or
 * aggregation behind it may still have what former functions gave for that row, or what a lookup found earlier. Those alone act on a
 * check, and only if they have something else. Where that would take a call of a transformer, {@link ReceivedKeys} decides.
 *
 * @param newValue null if the row is deleted
 * @param oldValue null if there was no row, or no downstream operator needs old values
 * @param latest false for an out-of-order update to a versioned table (KIP-914)
 * @param isCheck whether it is a check, which has the row's present value as both values
 */
public record Change<V>(@Nullable V newValue, @Nullable V oldValue, boolean latest, boolean isCheck) {
    public Change(@Nullable V newValue, @Nullable V oldValue, boolean latest) {
        this(newValue, oldValue, latest, false);
    }

    /** Creates an ordinary update, as opposed to an out-of-order update of a versioned table. */
    public Change(@Nullable V newValue, @Nullable V oldValue) {
        this(newValue, oldValue, true);
    }

    public static <V> Change<V> check(@Nullable V value) {
        return new Change<V>(value, value, true, true);
    }
}
