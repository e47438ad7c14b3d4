package io.streamwright.store;

import io.streamwright.state.AggregationWithHeaders;
import io.streamwright.state.ValueAndTimestamp;
import io.streamwright.state.ValueTimestampHeaders;
import java.util.Objects;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.jspecify.annotations.Nullable;

/**
 * Converts between an entry's value, timestamp and headers and the type in which a store interface combines them, such
 * as {@code ValueAndTimestamp}.
 *
 * @param <V> the value type without timestamp or headers
 * @param <S> the type that users put and get
 */
interface ValueShape<V, S> {
    /**
     * Combines a value, timestamp and headers into the type that the store returns to users. {@code headers} is null if
     * the store keeps none.
     */
    @Nullable
    S wrap(@Nullable V value, long timestamp, @Nullable Headers headers);

    @Nullable
    V value(S wrapped);

    default long timestamp(S wrapped) {
        return -1;
    }

    default Headers headers(S wrapped) {
        return new RecordHeaders();
    }

    record Bare<V>() implements ValueShape<V, V> {
        @Override
        public @Nullable V wrap(@Nullable V value, long timestamp, @Nullable Headers headers) {
            return value;
        }

        @Override
        public V value(V wrapped) {
            return wrapped;
        }
    }

    record Timestamped<V>() implements ValueShape<V, ValueAndTimestamp<V>> {
        @Override
        public @Nullable ValueAndTimestamp<V> wrap(@Nullable V value, long timestamp, @Nullable Headers headers) {
            return ValueAndTimestamp.make(value, timestamp);
        }

        @Override
        public V value(ValueAndTimestamp<V> wrapped) {
            return wrapped.value();
        }

        @Override
        public long timestamp(ValueAndTimestamp<V> wrapped) {
            return wrapped.timestamp();
        }
    }

    record WithHeaders<V>() implements ValueShape<V, ValueTimestampHeaders<V>> {
        @Override
        public @Nullable ValueTimestampHeaders<V> wrap(@Nullable V value, long timestamp, @Nullable Headers headers) {
            return ValueTimestampHeaders.make(value, timestamp, headers);
        }

        @Override
        public V value(ValueTimestampHeaders<V> wrapped) {
            return wrapped.value();
        }

        @Override
        public long timestamp(ValueTimestampHeaders<V> wrapped) {
            return wrapped.timestamp();
        }

        @Override
        public Headers headers(ValueTimestampHeaders<V> wrapped) {
            return wrapped.headers();
        }
    }

    record Aggregation<V>() implements ValueShape<V, AggregationWithHeaders<V>> {
        @Override
        public @Nullable AggregationWithHeaders<V> wrap(@Nullable V value, long timestamp, @Nullable Headers headers) {
            return AggregationWithHeaders.make(value, Objects.requireNonNull(headers));
        }

        @Override
        public V value(AggregationWithHeaders<V> wrapped) {
            return wrapped.aggregation();
        }

        @Override
        public Headers headers(AggregationWithHeaders<V> wrapped) {
            return wrapped.headers();
        }
    }
}
