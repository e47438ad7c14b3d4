package io.streamwright.query;

import io.streamwright.state.VersionedRecordIterator;
import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Queries a versioned store for the versions of a key that were valid at any point in an inclusive time range
 * (KIP-968). By default the latest version comes first. Versions that were superseded longer ago than the history
 * retention are omitted.
 */
public final class MultiVersionedKeyQuery<K, V> implements Query<VersionedRecordIterator<V>> {

    private final K key;
    private final @Nullable Instant from;
    private final @Nullable Instant to;
    private final ResultOrder order;

    private MultiVersionedKeyQuery(K key, @Nullable Instant from, @Nullable Instant to, ResultOrder order) {
        this.key = Objects.requireNonNull(key, "key cannot be null");
        this.from = from;
        this.to = to;
        this.order = order;
    }

    /** Creates a query for all versions of a key. */
    public static <K, V> MultiVersionedKeyQuery<K, V> withKey(K key) {
        return new MultiVersionedKeyQuery<>(key, null, null, ResultOrder.ANY);
    }

    /** Returns a copy that omits versions already superseded at the given time. Null removes the bound. */
    public MultiVersionedKeyQuery<K, V> fromTime(@Nullable Instant fromTime) {
        return new MultiVersionedKeyQuery<>(key, fromTime, to, order);
    }

    /** Returns a copy that omits versions that became valid after the given time. Null removes the bound. */
    public MultiVersionedKeyQuery<K, V> toTime(@Nullable Instant toTime) {
        return new MultiVersionedKeyQuery<>(key, from, toTime, order);
    }

    /** Returns a copy that orders versions newest first. */
    public MultiVersionedKeyQuery<K, V> withDescendingTimestamps() {
        return new MultiVersionedKeyQuery<>(key, from, to, ResultOrder.DESCENDING);
    }

    /** Returns a copy that orders versions oldest first. */
    public MultiVersionedKeyQuery<K, V> withAscendingTimestamps() {
        return new MultiVersionedKeyQuery<>(key, from, to, ResultOrder.ASCENDING);
    }

    /** Returns the key. */
    public K key() {
        return key;
    }

    /** Returns the start of the time range, or empty if unbounded. */
    public Optional<Instant> fromTime() {
        return Optional.ofNullable(from);
    }

    /** Returns the end of the time range, or empty if unbounded. */
    public Optional<Instant> toTime() {
        return Optional.ofNullable(to);
    }

    /** Returns the requested order of the results. */
    public ResultOrder resultOrder() {
        return order;
    }
}
