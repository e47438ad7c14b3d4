package io.streamwright.dsl.operator;

import io.streamwright.kstream.Aggregator;
import io.streamwright.kstream.Initializer;
import io.streamwright.kstream.Reducer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Adds a value to an aggregate, or subtracts one from it. */
@FunctionalInterface
public interface AggregateStep<K, V, A> {

    /** Returns the new aggregate. Null, as argument or result, means that there is no aggregate. */
    @Nullable
    A apply(K key, V value, @Nullable A aggregate);

    /** Returns the step of {@code count}. */
    static <K, V> AggregateStep<K, V, Long> counting() {
        return new Counting<>(_ -> 1);
    }

    /**
     * The step of {@code count}, which operators may apply to many records at once.
     *
     * @param weight how many records a value stands for
     */
    record Counting<K, V>(ToLongFunction<V> weight) implements AggregateStep<K, V, Long> {
        @Override
        public Long apply(K key, V value, @Nullable Long count) {
            return (count == null ? 0 : count) + weight.applyAsLong(value);
        }
    }

    /** Returns a step that calls the initializer if there is no aggregate, and then the adder. */
    static <K, V, A> AggregateStep<K, V, A> adding(
            Initializer<A> initializer, Aggregator<? super K, ? super V, A> adder) {
        return (key, value, aggregate) -> adder.apply(key, value, aggregate == null ? initializer.apply() : aggregate);
    }

    /**
     * Returns a function that calls {@code adder} with the aggregate as it is, even if null. The caller must have
     * applied the initializer.
     */
    @SuppressWarnings("NullAway") // an adder must accept null if its initializer returns null
    static <K, V, A> AggregateStep<K, V, A> adding(Aggregator<? super K, ? super V, A> adder) {
        return (key, value, aggregate) -> adder.apply(key, value, aggregate);
    }

    /** Returns a step that reduces, using the first value as the initial aggregate. */
    static <K, V> AggregateStep<K, V, V> adding(Reducer<V> adder) {
        return (_, value, aggregate) -> aggregate == null ? value : adder.apply(aggregate, value);
    }

    /** Returns a step that calls the subtractor only if there is an aggregate. */
    static <K, V, A> AggregateStep<K, V, A> subtracting(Aggregator<? super K, ? super V, A> subtractor) {
        return (key, value, aggregate) -> aggregate == null ? null : subtractor.apply(key, value, aggregate);
    }

    /** Returns a step that calls the subtractor only if there is an aggregate. */
    static <K, V> AggregateStep<K, V, V> subtracting(Reducer<V> subtractor) {
        return (_, value, aggregate) -> aggregate == null ? null : subtractor.apply(aggregate, value);
    }
}
