package io.streamwright.dsl.operator.combine;

import io.streamwright.dsl.operator.AggregateStep;
import io.streamwright.kstream.Aggregator;
import io.streamwright.kstream.CombinableAggregator;
import io.streamwright.kstream.CombinableReducer;
import io.streamwright.kstream.Initializer;
import io.streamwright.kstream.Merger;
import io.streamwright.kstream.Reducer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The functions of an aggregation that can be split around a repartition topic.
 *
 * @param isDeclared whether the user has asked for combining by declaring the merge function
 */
public record Combiner(
        AggregateStep<Object, Object, Object> adding, Merger<Object, Object> merger, boolean isDeclared) {
    public static final Combiner COUNT = new Combiner(
            untyped(AggregateStep.counting()), (_, count, partial) -> (Long) count + (Long) partial, false);

    /** Returns the combiner of a reducer; empty unless it is declared combinable. */
    @SuppressWarnings({"unchecked", "NullAway"}) // types were checked at the DSL call
    public static Optional<Combiner> of(Reducer<?> reducer) {
        if (!(reducer instanceof CombinableReducer<?>)) {
            return Optional.empty();
        }
        Reducer<Object> declared = (Reducer<Object>) reducer;
        return Optional.of(
                new Combiner(AggregateStep.adding(declared), (_, one, other) -> declared.apply(one, other), true));
    }

    /** Returns the combiner of an aggregator; empty unless it is declared combinable. */
    @SuppressWarnings({"unchecked", "NullAway"}) // as above
    public static Optional<Combiner> of(Initializer<?> initializer, Aggregator<?, ?, ?> aggregator) {
        if (!(aggregator instanceof CombinableAggregator<?, ?, ?>)) {
            return Optional.empty();
        }
        var declared = (CombinableAggregator<Object, Object, Object>) aggregator;
        return Optional.of(
                new Combiner(AggregateStep.adding((Initializer<Object>) initializer, declared), declared::merge, true));
    }

    /** Adds a record to an aggregate. Null, as aggregate or result, means that there is none. */
    @SuppressWarnings("NullAway") // windowed aggregations take null values
    @Nullable
    Object add(Object key, @Nullable Object value, @Nullable Object aggregate) {
        return adding.apply(key, value, aggregate);
    }

    /** Returns the step behind the topic, which takes partial aggregates as well as single records. */
    public AggregateStep<Object, Object, Object> merging() {
        AggregateStep<?, ?, ?> step = adding;
        if (step instanceof AggregateStep.Counting<?, ?>) { // still a count, which hopping windows add by slice
            return untyped(new AggregateStep.Counting<>(
                    value -> value instanceof Partial partial ? (Long) partial.aggregate() : 1));
        }
        return (key, value, aggregate) -> {
            if (value instanceof Partial partial) {
                return aggregate == null ? partial.aggregate() : merger.apply(key, aggregate, partial.aggregate());
            }
            return adding.apply(key, value, aggregate);
        };
    }

    @SuppressWarnings("unchecked") // a count's aggregate is a Long
    private static AggregateStep<Object, Object, Object> untyped(AggregateStep<Object, Object, Long> counting) {
        return (AggregateStep<Object, Object, Object>) (AggregateStep<?, ?, ?>) counting;
    }
}
