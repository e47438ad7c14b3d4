package io.streamwright.processor.api;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The timers of one processor in one task, by serialized key and name. They are state: setting, cancelling and firing them
 * commits and rolls back with the task's transaction, so each timer takes effect exactly once. This is a Streamwright
 * extension.
 *
 * <p>Timers fire in the order of their due times. Keys and payloads may be null. Use this object only on the task's thread.
 *
 * @param <K> the key
 * @param <P> the payload
 */
public interface Timers<K extends @Nullable Object, P extends @Nullable Object> {

    /**
     * Sets a timer that fires when stream time reaches {@code dueMs}, before any record with a later timestamp is processed.
     * Behind a repartition it fires with the watermark. It replaces the key's timer of the same name.
     *
     * @throws IllegalArgumentException if the time is negative
     */
    void setInEventTime(K key, String name, long dueMs, P payload);

    /**
     * Sets a timer that fires when the wall clock has reached {@code dueMs}, and the task has processed the input that it had
     * then. It replaces the key's timer of the same name.
     *
     * @throws IllegalArgumentException if the time is negative
     */
    void setInWallClockTime(K key, String name, long dueMs, P payload);

    /** Cancels a timer, and returns whether it was set. */
    boolean cancel(K key, String name);

    /** Returns a timer that is set and has not fired yet. */
    Optional<Timer<K, P>> get(K key, String name);
}
