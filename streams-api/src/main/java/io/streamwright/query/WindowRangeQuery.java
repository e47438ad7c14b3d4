package io.streamwright.query;

import io.streamwright.kstream.Windowed;
import io.streamwright.state.KeyValueIterator;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Queries a window store for all windows that start in an inclusive time range, or a session store for the sessions of
 * a key.
 *
 * @param <V> the stored value type, which is {@code ValueAndTimestamp} for a timestamped store
 */
public class WindowRangeQuery<K, V> implements Query<KeyValueIterator<Windowed<K>, V>> {

    private final @Nullable K key;
    private final @Nullable Instant timeFrom;
    private final @Nullable Instant timeTo;

    private WindowRangeQuery(@Nullable K key, @Nullable Instant timeFrom, @Nullable Instant timeTo) {
        this.key = key;
        this.timeFrom = timeFrom;
        this.timeTo = timeTo;
    }

    /** Creates a session store query for the sessions of a key. */
    public static <K, V> WindowRangeQuery<K, V> withKey(K key) {
        return new WindowRangeQuery<>(Objects.requireNonNull(key, "key cannot be null"), null, null);
    }

    /** Creates a window store query for all windows that start in an inclusive time range. */
    public static <K, V> WindowRangeQuery<K, V> withWindowStartRange(Instant timeFrom, Instant timeTo) {
        return new WindowRangeQuery<>(
                null,
                Objects.requireNonNull(timeFrom, "timeFrom cannot be null"),
                Objects.requireNonNull(timeTo, "timeTo cannot be null"));
    }

    /** Returns the key, or empty for a query by time range. */
    public Optional<K> getKey() {
        return Optional.ofNullable(key);
    }

    /** Returns the earliest window start time to include, or empty for a query by key. */
    public Optional<Instant> getTimeFrom() {
        return Optional.ofNullable(timeFrom);
    }

    /** Returns the latest window start time to include, or empty for a query by key. */
    public Optional<Instant> getTimeTo() {
        return Optional.ofNullable(timeTo);
    }

    @Override
    public String toString() {
        return "WindowRangeQuery(key=" + key + ", timeFrom=" + timeFrom + ", timeTo=" + timeTo + ")";
    }
}
