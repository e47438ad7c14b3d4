package io.streamwright.state;

import java.util.Objects;
import org.apache.kafka.common.header.Headers;
import org.jspecify.annotations.Nullable;

/**
 * A session aggregate with headers (KIP-1271).
 *
 * <p>Not thread-safe: the contents are not copied, and a serializer may add headers when the aggregate is stored.
 */
public final class AggregationWithHeaders<AGG extends @Nullable Object> {

    private final AGG aggregation;
    private final Headers headers;

    private AggregationWithHeaders(AGG aggregation, Headers headers) {
        this.aggregation = aggregation;
        this.headers = Objects.requireNonNull(headers, "headers must not be null");
    }

    /** Pairs an aggregate with headers, which are not copied. Returns null if the aggregate is null. */
    public static <AGG> @Nullable AggregationWithHeaders<AGG> make(@Nullable AGG aggregation, Headers headers) {
        return aggregation == null ? null : new AggregationWithHeaders<>(aggregation, headers);
    }

    /** Pairs an aggregate, or null for a deletion, with headers. The headers are not copied. */
    public static <AGG extends @Nullable Object> AggregationWithHeaders<AGG> makeAllowNullable(
            AGG aggregation, Headers headers) {
        return new AggregationWithHeaders<>(aggregation, headers);
    }

    /** Returns the wrapped aggregate, or null if the argument or its aggregate is null. */
    public static <AGG extends @Nullable Object> @Nullable AGG getAggregationOrNull(
            @Nullable AggregationWithHeaders<AGG> aggregationWithHeaders) {
        return aggregationWithHeaders == null ? null : aggregationWithHeaders.aggregation;
    }

    /** Returns the aggregate. */
    public AGG aggregation() {
        return aggregation;
    }

    /** Returns the headers; empty if there are none. */
    public Headers headers() {
        return headers;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other
                || (other instanceof AggregationWithHeaders<?> that
                        && Objects.equals(aggregation, that.aggregation)
                        && headers.equals(that.headers));
    }

    @Override
    public int hashCode() {
        return Objects.hash(aggregation, headers);
    }

    @Override
    public String toString() {
        return "<" + aggregation + "," + headers + ">";
    }
}
