package io.streamwright.store.query;

import io.streamwright.DslStoreFormat;
import io.streamwright.settings.Dialect;
import io.streamwright.state.AggregationWithHeaders;
import io.streamwright.state.ValueAndTimestamp;
import io.streamwright.state.ValueTimestampHeaders;
import io.streamwright.state.spec.StoreSpec;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.jspecify.annotations.Nullable;

/**
 * Converts the values of a store to those that a query returns.
 *
 * <p>A store keeps the timestamps and headers that its builder asks for. Kafka Streams keeps only those that the supplier
 * is meant for, except in its cache. The replacement jars therefore hide the others from queries, but not from serdes and
 * processors, whose results would be wrong without them.
 *
 * @param supplied the format that the store's supplier is meant for
 * @param isCached whether the store has caching enabled
 */
public record ShownValues(DslStoreFormat supplied, boolean isCached) {
    /** Hides nothing. */
    public static final ShownValues WHOLE = new ShownValues(DslStoreFormat.HEADERS, false);

    private static final long NO_TIMESTAMP = -1;

    public static ShownValues of(StoreSpec<?> spec) {
        // The values of a plain store are the user's own, even if they are of a type such as ValueAndTimestamp.
        return spec.format() == DslStoreFormat.PLAIN
                ? WHOLE
                : new ShownValues(spec.supplierFormat(), spec.cachingEnabled());
    }

    /** Returns the conversion for the reads that Kafka Streams passes through its cache. */
    public ShownValues throughCache() {
        return isCached ? WHOLE : this;
    }

    /** Returns a value without timestamp and headers. */
    public static @Nullable Object bare(@Nullable Object stored) {
        if (stored instanceof ValueTimestampHeaders<?> row) {
            return row.value();
        }
        return stored instanceof ValueAndTimestamp<?> pair ? pair.value() : withoutHeaders(stored);
    }

    private static @Nullable Object withoutHeaders(@Nullable Object stored) {
        if (stored instanceof ValueTimestampHeaders<?> row) {
            return ValueAndTimestamp.make(row.value(), row.timestamp());
        }
        return stored instanceof AggregationWithHeaders<?> session ? session.aggregation() : stored;
    }

    /** Returns a value without headers. */
    public @Nullable Object timestamped(@Nullable Object stored) {
        return withoutHeaders(asStored(stored));
    }

    /** Returns a value for a window query, whose result type follows the supplier in the replacement. */
    @Nullable
    Object ofWindow(@Nullable Object stored) {
        boolean isBare = supplied == DslStoreFormat.PLAIN && Dialect.CURRENT.queriesFollowSupplierFormat();
        return isBare ? bare(stored) : withoutHeaders(stored);
    }

    /** Returns a value in the type that the store has. */
    public @Nullable Object asStored(@Nullable Object stored) {
        if (supplied == DslStoreFormat.HEADERS || !Dialect.CURRENT.queriesFollowSupplierFormat()) {
            return stored;
        }
        if (stored instanceof ValueTimestampHeaders<?> row) {
            return ValueTimestampHeaders.make(row.value(), shown(row.timestamp()), new RecordHeaders());
        }
        if (stored instanceof AggregationWithHeaders<?> session) {
            return AggregationWithHeaders.make(session.aggregation(), new RecordHeaders());
        }
        return stored instanceof ValueAndTimestamp<?> pair
                ? ValueAndTimestamp.make(pair.value(), shown(pair.timestamp()))
                : stored;
    }

    private long shown(long timestamp) {
        return supplied == DslStoreFormat.PLAIN ? NO_TIMESTAMP : timestamp;
    }
}
