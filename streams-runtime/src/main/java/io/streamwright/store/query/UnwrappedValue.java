package io.streamwright.store.query;

import io.streamwright.log.LogRecord;
import io.streamwright.state.AggregationWithHeaders;
import io.streamwright.state.ValueAndTimestamp;
import io.streamwright.state.ValueTimestampHeaders;
import io.streamwright.state.VersionedRecord;
import java.util.OptionalLong;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/** A store's value, apart from the timestamp and headers that some kinds of store wrap it in. */
public record UnwrappedValue(@Nullable Object value, OptionalLong timestampMs, Header[] headers) {
    public static UnwrappedValue of(@Nullable Object stored) {
        if (stored instanceof ValueAndTimestamp<?> timed) {
            return new UnwrappedValue(timed.value(), OptionalLong.of(timed.timestamp()), LogRecord.NO_HEADERS);
        }
        if (stored instanceof ValueTimestampHeaders<?> timed) {
            return new UnwrappedValue(
                    timed.value(),
                    OptionalLong.of(timed.timestamp()),
                    timed.headers().toArray());
        }
        if (stored instanceof VersionedRecord<?> version) {
            return new UnwrappedValue(version.value(), OptionalLong.of(version.timestamp()), LogRecord.NO_HEADERS);
        }
        if (stored instanceof AggregationWithHeaders<?> session) {
            return new UnwrappedValue(
                    session.aggregation(),
                    OptionalLong.empty(),
                    session.headers().toArray());
        }
        return new UnwrappedValue(stored, OptionalLong.empty(), LogRecord.NO_HEADERS);
    }
}
