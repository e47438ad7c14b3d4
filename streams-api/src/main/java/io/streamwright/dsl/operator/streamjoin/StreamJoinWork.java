package io.streamwright.dsl.operator.streamjoin;

import io.streamwright.kstream.ValueJoinerWithKey;
import io.streamwright.processor.api.ProcessorSupplier;
import org.apache.kafka.common.serialization.Serde;
import org.jspecify.annotations.Nullable;

/** Creates the processors of one stream-stream join. Immutable except for the shared {@link EarliestCloses}. */
public record StreamJoinWork<K, V1, V2, VOut extends @Nullable Object>(
        JoinBounds bounds,
        ValueJoinerWithKey<@Nullable K, @Nullable V1, @Nullable V2, VOut> joiner,
        String leftStore,
        String rightStore,
        @Nullable PendingStore<K, V1, V2> pending) {

    /** Creates a join without a store for unmatched records. */
    public static <K, V1, V2, VOut extends @Nullable Object> StreamJoinWork<K, V1, V2, VOut> of(
            JoinBounds bounds,
            ValueJoinerWithKey<@Nullable K, @Nullable V1, @Nullable V2, VOut> joiner,
            String leftStore,
            String rightStore) {
        return new StreamJoinWork<>(bounds, joiner, leftStore, rightStore, null);
    }

    /** Returns a copy that keeps unmatched records in the named store. A null serde selects the configured default. */
    public StreamJoinWork<K, V1, V2, VOut> waitingIn(
            String store, @Nullable Serde<K> keys, @Nullable Serde<V1> left, @Nullable Serde<V2> right) {
        PendingStore<K, V1, V2> waiting = new PendingStore<>(store, keys, left, right, new EarliestCloses());
        return new StreamJoinWork<>(bounds, joiner, leftStore, rightStore, waiting);
    }

    /** Returns the processor supplier of the left side. */
    @SuppressWarnings("NullAway") // it ignores the supplier's type arguments in a lambda
    public ProcessorSupplier<@Nullable K, @Nullable V1, @Nullable K, VOut> left() {
        ValueJoinerWithKey<@Nullable K, @Nullable V1, @Nullable V2, VOut> inTurn = joiner;
        return () -> new JoinStreams<>(this, JoinSide.LEFT, inTurn);
    }

    /** Returns the processor supplier of the right side. */
    @SuppressWarnings("NullAway") // it ignores the supplier's type arguments in a lambda
    public ProcessorSupplier<@Nullable K, @Nullable V2, @Nullable K, VOut> right() {
        ValueJoinerWithKey<@Nullable K, @Nullable V2, @Nullable V1, VOut> inTurn =
                (key, right, left) -> joiner.apply(key, left, right);
        return () -> new JoinStreams<>(this, JoinSide.RIGHT, inTurn);
    }

    /** Returns the processor supplier of a single-store self-join. */
    @SuppressWarnings({"unchecked", "NullAway"}) // both streams are the same; NullAway as above
    public ProcessorSupplier<@Nullable K, @Nullable V1, @Nullable K, VOut> self() {
        ValueJoinerWithKey<@Nullable K, @Nullable V1, @Nullable V1, VOut> ofOneStream =
                (ValueJoinerWithKey<@Nullable K, @Nullable V1, @Nullable V1, VOut>) joiner;
        return () -> new JoinWithSelf<>(bounds, ofOneStream, leftStore);
    }

    String store(JoinSide side) {
        return side == JoinSide.LEFT ? leftStore : rightStore;
    }
}
