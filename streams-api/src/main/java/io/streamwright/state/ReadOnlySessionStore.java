package io.streamwright.state;

import io.streamwright.kstream.Windowed;
import java.time.Instant;
import java.util.Objects;
import org.apache.kafka.common.IsolationLevel;
import org.jspecify.annotations.Nullable;

/**
 * A read-only view of a session store.
 *
 * <p>Session start and end times are inclusive. Expired sessions are not returned. The sessions of one key are ordered
 * by end time, then by start time. Results for multiple keys are ordered by time segment, then by serialized key.
 */
public interface ReadOnlySessionStore<K, AGG> {

    /**
     * Returns the sessions of a key that overlap an inclusive time range, earliest first.
     *
     * @param earliestSessionEndTime in ms since the epoch
     * @param latestSessionStartTime in ms since the epoch
     * @throws io.streamwright.errors.InvalidStateStoreException if the store is not open
     */
    default KeyValueIterator<Windowed<K>, AGG> findSessions(
            K key, long earliestSessionEndTime, long latestSessionStartTime) {
        throw new UnsupportedOperationException(getClass().getName() + " cannot find sessions by time");
    }

    /**
     * Returns the sessions of a key that overlap an inclusive time range, earliest first.
     *
     * @throws io.streamwright.errors.InvalidStateStoreException if the store is not open
     * @throws IllegalArgumentException if a time in milliseconds overflows a {@code long}
     */
    default KeyValueIterator<Windowed<K>, AGG> findSessions(
            K key, Instant earliestSessionEndTime, Instant latestSessionStartTime) {
        throw new UnsupportedOperationException(getClass().getName() + " cannot find sessions by time");
    }

    /**
     * Returns the sessions of a key that overlap an inclusive time range, latest first. Times are in ms since the
     * epoch.
     */
    default KeyValueIterator<Windowed<K>, AGG> backwardFindSessions(
            K key, long earliestSessionEndTime, long latestSessionStartTime) {
        throw new UnsupportedOperationException(getClass().getName() + " cannot walk backwards");
    }

    /** Returns the sessions of a key that overlap an inclusive time range, latest first. */
    default KeyValueIterator<Windowed<K>, AGG> backwardFindSessions(
            K key, Instant earliestSessionEndTime, Instant latestSessionStartTime) {
        throw new UnsupportedOperationException(getClass().getName() + " cannot walk backwards");
    }

    /**
     * Returns the sessions in a key range that overlap an inclusive time range, given in ms since the epoch. A null key
     * leaves that end of the key range open.
     */
    default KeyValueIterator<Windowed<K>, AGG> findSessions(
            @Nullable K keyFrom, @Nullable K keyTo, long earliestSessionEndTime, long latestSessionStartTime) {
        throw new UnsupportedOperationException(getClass().getName() + " cannot find sessions by time");
    }

    /**
     * Returns the sessions in a key range that overlap an inclusive time range. A null key leaves that end of the key
     * range open.
     */
    default KeyValueIterator<Windowed<K>, AGG> findSessions(
            @Nullable K keyFrom, @Nullable K keyTo, Instant earliestSessionEndTime, Instant latestSessionStartTime) {
        throw new UnsupportedOperationException(getClass().getName() + " cannot find sessions by time");
    }

    /**
     * Returns the sessions in a key range that overlap an inclusive time range, in reverse order. Times are in ms since
     * the epoch. A null key leaves that end of the key range open.
     */
    default KeyValueIterator<Windowed<K>, AGG> backwardFindSessions(
            @Nullable K keyFrom, @Nullable K keyTo, long earliestSessionEndTime, long latestSessionStartTime) {
        throw new UnsupportedOperationException(getClass().getName() + " cannot walk backwards");
    }

    /**
     * Returns the sessions in a key range that overlap an inclusive time range, in reverse order. A null key leaves
     * that end of the key range open.
     */
    default KeyValueIterator<Windowed<K>, AGG> backwardFindSessions(
            @Nullable K keyFrom, @Nullable K keyTo, Instant earliestSessionEndTime, Instant latestSessionStartTime) {
        throw new UnsupportedOperationException(getClass().getName() + " cannot walk backwards");
    }

    /**
     * Returns the value of one session.
     *
     * @param sessionStartTime in ms since the epoch
     * @param sessionEndTime in ms since the epoch
     * @return null if there is none
     */
    default @Nullable AGG fetchSession(K key, long sessionStartTime, long sessionEndTime) {
        throw new UnsupportedOperationException(getClass().getName() + " cannot find sessions by time");
    }

    /**
     * Returns the value of one session.
     *
     * @return null if there is none
     */
    default @Nullable AGG fetchSession(K key, Instant sessionStartTime, Instant sessionEndTime) {
        throw new UnsupportedOperationException(getClass().getName() + " cannot find sessions by time");
    }

    /** Returns the sessions of a key, the earliest first. */
    KeyValueIterator<Windowed<K>, AGG> fetch(K key);

    /** Returns the sessions of a key, the latest first. */
    default KeyValueIterator<Windowed<K>, AGG> backwardFetch(K key) {
        throw new UnsupportedOperationException(getClass().getName() + " cannot walk backwards");
    }

    /** Returns the sessions in a key range. A null key leaves that end open. */
    KeyValueIterator<Windowed<K>, AGG> fetch(@Nullable K keyFrom, @Nullable K keyTo);

    /**
     * Returns the sessions in a key range, in reverse order.
     *
     * @param keyFrom the lower bound, or null for none
     * @param keyTo the upper bound, or null for none
     */
    default KeyValueIterator<Windowed<K>, AGG> backwardFetch(@Nullable K keyFrom, @Nullable K keyTo) {
        throw new UnsupportedOperationException(getClass().getName() + " cannot walk backwards");
    }

    /**
     * Returns this store, regardless of the isolation level (KIP-892). Interactive queries always see only committed
     * data, and processors always see their own writes.
     */
    default ReadOnlySessionStore<K, AGG> readOnly(IsolationLevel isolationLevel) {
        Objects.requireNonNull(isolationLevel, "isolationLevel cannot be null");
        return this;
    }
}
