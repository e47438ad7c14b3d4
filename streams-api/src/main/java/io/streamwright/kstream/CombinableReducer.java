package io.streamwright.kstream;

import static java.util.Objects.requireNonNull;

import org.jspecify.annotations.Nullable;

/**
 * An associative {@link Reducer}, which a grouped stream also applies before its repartition topic. It is its own merge
 * function; otherwise the rules of {@link CombinableAggregator} apply.
 *
 * @param <V> the values
 */
@FunctionalInterface
public interface CombinableReducer<V extends @Nullable Object> extends Reducer<V> {

    /** Declares that a reducer is associative. For hopping windows it must be commutative too. */
    static <V extends @Nullable Object> CombinableReducer<V> of(Reducer<V> reducer) {
        return requireNonNull(reducer, "reducer cannot be null")::apply;
    }
}
