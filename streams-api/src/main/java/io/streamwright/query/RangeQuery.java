package io.streamwright.query;

import io.streamwright.state.KeyValueIterator;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Queries a key-value store for the entries in an inclusive key range. Values are returned without timestamps. */
public final class RangeQuery<K, V> implements Query<KeyValueIterator<K, V>> {

    private final @Nullable K lower;
    private final @Nullable K upper;
    private final ResultOrder order;

    private RangeQuery(@Nullable K lower, @Nullable K upper, ResultOrder order) {
        this.lower = lower;
        this.upper = upper;
        this.order = order;
    }

    /** Creates a query for an inclusive key range. A null bound leaves that end open. */
    public static <K, V> RangeQuery<K, V> withRange(@Nullable K lower, @Nullable K upper) {
        return new RangeQuery<>(lower, upper, ResultOrder.ANY);
    }

    /** Creates a query for the keys up to and including {@code upper}. */
    public static <K, V> RangeQuery<K, V> withUpperBound(K upper) {
        return new RangeQuery<>(null, Objects.requireNonNull(upper, "upper cannot be null"), ResultOrder.ANY);
    }

    /** Creates a query for {@code lower} and all higher keys. */
    public static <K, V> RangeQuery<K, V> withLowerBound(K lower) {
        return new RangeQuery<>(Objects.requireNonNull(lower, "lower cannot be null"), null, ResultOrder.ANY);
    }

    /** Creates a query for all keys. */
    public static <K, V> RangeQuery<K, V> withNoBounds() {
        return new RangeQuery<>(null, null, ResultOrder.ANY);
    }

    /** Returns a copy that orders results by serialized key, descending. */
    public RangeQuery<K, V> withDescendingKeys() {
        return new RangeQuery<>(lower, upper, ResultOrder.DESCENDING);
    }

    /** Returns a copy that orders results by serialized key, ascending. */
    public RangeQuery<K, V> withAscendingKeys() {
        return new RangeQuery<>(lower, upper, ResultOrder.ASCENDING);
    }

    /** Returns the inclusive lower bound, or empty if unbounded. */
    public Optional<K> getLowerBound() {
        return Optional.ofNullable(lower);
    }

    /** Returns the inclusive upper bound, or empty if unbounded. */
    public Optional<K> getUpperBound() {
        return Optional.ofNullable(upper);
    }

    /** Returns the requested order of the results. */
    public ResultOrder resultOrder() {
        return order;
    }
}
