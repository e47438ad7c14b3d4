package io.streamwright.query;

import io.streamwright.kstream.Windowed;
import io.streamwright.state.ReadOnlyRecordIterator;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Queries a window store with headers for all windows that start in an inclusive time range, or a session store with
 * headers for the sessions of a key. A session's record has the session end as its timestamp.
 */
public final class TimestampedWindowRangeWithHeadersQuery<K, V>
        implements Query<ReadOnlyRecordIterator<Windowed<K>, V>> {

    private final @Nullable K key;
    private final @Nullable Instant timeFrom;
    private final @Nullable Instant timeTo;

    private TimestampedWindowRangeWithHeadersQuery(
            @Nullable K key, @Nullable Instant timeFrom, @Nullable Instant timeTo) {
        this.key = key;
        this.timeFrom = timeFrom;
        this.timeTo = timeTo;
    }

    /** Creates a session store query for the sessions of a key. */
    public static <K, V> TimestampedWindowRangeWithHeadersQuery<K, V> withKey(K key) {
        return new TimestampedWindowRangeWithHeadersQuery<>(
                Objects.requireNonNull(key, "key cannot be null"), null, null);
    }

    /** Creates a window store query for all windows that start in an inclusive time range. */
    public static <K, V> TimestampedWindowRangeWithHeadersQuery<K, V> withWindowStartRange(
            Instant timeFrom, Instant timeTo) {
        return new TimestampedWindowRangeWithHeadersQuery<>(
                null,
                Objects.requireNonNull(timeFrom, "timeFrom cannot be null"),
                Objects.requireNonNull(timeTo, "timeTo cannot be null"));
    }

    /** Returns the key, or empty for a query by time range. */
    public Optional<K> key() {
        return Optional.ofNullable(key);
    }

    /** Returns the earliest window start time to include, or empty for a query by key. */
    public Optional<Instant> timeFrom() {
        return Optional.ofNullable(timeFrom);
    }

    /** Returns the latest window start time to include, or empty for a query by key. */
    public Optional<Instant> timeTo() {
        return Optional.ofNullable(timeTo);
    }

    @Override
    public String toString() {
        return "TimestampedWindowRangeWithHeadersQuery(key=" + key + ", timeFrom=" + timeFrom + ", timeTo=" + timeTo
                + ")";
    }
}
