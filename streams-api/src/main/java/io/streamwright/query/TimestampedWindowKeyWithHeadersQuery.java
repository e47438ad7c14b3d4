package io.streamwright.query;

import io.streamwright.kstream.Windowed;
import io.streamwright.state.ReadOnlyRecordIterator;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;

/** Queries a window store with headers for a key's windows that start in an inclusive time range, earliest first. */
public final class TimestampedWindowKeyWithHeadersQuery<K, V> implements Query<ReadOnlyRecordIterator<Windowed<K>, V>> {

    private final K key;
    private final Instant timeFrom;
    private final Instant timeTo;

    private TimestampedWindowKeyWithHeadersQuery(K key, Instant timeFrom, Instant timeTo) {
        this.key = Objects.requireNonNull(key, "key cannot be null");
        this.timeFrom = Objects.requireNonNull(timeFrom, "timeFrom cannot be null");
        this.timeTo = Objects.requireNonNull(timeTo, "timeTo cannot be null");
    }

    /** Creates a query for the windows of a key that start in an inclusive time range. */
    public static <K, V> TimestampedWindowKeyWithHeadersQuery<K, V> withKeyAndWindowStartRange(
            K key, Instant timeFrom, Instant timeTo) {
        return new TimestampedWindowKeyWithHeadersQuery<>(key, timeFrom, timeTo);
    }

    /** Returns the key. */
    public K key() {
        return key;
    }

    /** Returns the earliest window start time to include; never empty. */
    public Optional<Instant> timeFrom() {
        return Optional.of(timeFrom);
    }

    /** Returns the latest window start time to include; never empty. */
    public Optional<Instant> timeTo() {
        return Optional.of(timeTo);
    }

    @Override
    public String toString() {
        return "TimestampedWindowKeyWithHeadersQuery(key=" + key + ", timeFrom=" + timeFrom + ", timeTo=" + timeTo
                + ")";
    }
}
