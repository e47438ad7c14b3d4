package io.streamwright.state;

import io.streamwright.kstream.Windowed;
import io.streamwright.processor.StateStore;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A store with one value for each key and session.
 *
 * <p>A session expires when its end is at least the retention period before the latest session end written. Reads and
 * writes ignore expired sessions. Expiry is transactional: an abort brings back the sessions that expired during the
 * transaction.
 *
 * <p>Use it only on the task's worker thread.
 */
public interface SessionStore<K, AGG> extends StateStore, ReadOnlySessionStore<K, AGG> {

    /**
     * Returns the sessions of all keys that end in an inclusive time range. The result is in time order only as far as
     * the store keeps its sessions sorted by time rather than by key.
     *
     * @param earliestSessionEndTime in ms since the epoch
     * @param latestSessionEndTime in ms since the epoch
     */
    default KeyValueIterator<Windowed<K>, AGG> findSessions(long earliestSessionEndTime, long latestSessionEndTime) {
        throw new UnsupportedOperationException(getClass().getName() + " cannot find sessions by their ends");
    }

    @Override
    default KeyValueIterator<Windowed<K>, AGG> findSessions(
            K key, Instant earliestSessionEndTime, Instant latestSessionStartTime) {
        return findSessions(
                key,
                StoreTimes.ms(earliestSessionEndTime, "earliestSessionEndTime"),
                StoreTimes.ms(latestSessionStartTime, "latestSessionStartTime"));
    }

    @Override
    default KeyValueIterator<Windowed<K>, AGG> backwardFindSessions(
            K key, Instant earliestSessionEndTime, Instant latestSessionStartTime) {
        return backwardFindSessions(
                key,
                StoreTimes.ms(earliestSessionEndTime, "earliestSessionEndTime"),
                StoreTimes.ms(latestSessionStartTime, "latestSessionStartTime"));
    }

    @Override
    default KeyValueIterator<Windowed<K>, AGG> findSessions(
            @Nullable K keyFrom, @Nullable K keyTo, Instant earliestSessionEndTime, Instant latestSessionStartTime) {
        return findSessions(
                keyFrom,
                keyTo,
                StoreTimes.ms(earliestSessionEndTime, "earliestSessionEndTime"),
                StoreTimes.ms(latestSessionStartTime, "latestSessionStartTime"));
    }

    @Override
    default KeyValueIterator<Windowed<K>, AGG> backwardFindSessions(
            @Nullable K keyFrom, @Nullable K keyTo, Instant earliestSessionEndTime, Instant latestSessionStartTime) {
        return backwardFindSessions(
                keyFrom,
                keyTo,
                StoreTimes.ms(earliestSessionEndTime, "earliestSessionEndTime"),
                StoreTimes.ms(latestSessionStartTime, "latestSessionStartTime"));
    }

    @Override
    default @Nullable AGG fetchSession(K key, Instant sessionStartTime, Instant sessionEndTime) {
        return fetchSession(
                key,
                StoreTimes.ms(sessionStartTime, "sessionStartTime"),
                StoreTimes.ms(sessionEndTime, "sessionEndTime"));
    }

    /**
     * Deletes a session.
     *
     * @throws NullPointerException if the session or its key is null
     */
    void remove(Windowed<K> sessionKey);

    /**
     * Sets the value of a session.
     *
     * @param aggregate null deletes
     * @throws NullPointerException if the session or its key is null
     */
    void put(Windowed<K> sessionKey, @Nullable AGG aggregate);
}
