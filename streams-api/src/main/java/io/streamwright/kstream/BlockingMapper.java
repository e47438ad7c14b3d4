package io.streamwright.kstream;

import org.jspecify.annotations.Nullable;

/**
 * Makes a blocking call for a record. Many threads call it at once, and it is interrupted when its call times out.
 *
 * @param <K> the key
 * @param <V> the value
 * @param <R> the result
 */
@FunctionalInterface
public interface BlockingMapper<K extends @Nullable Object, V extends @Nullable Object, R extends @Nullable Object> {
    /** Returns the result. */
    R apply(K key, V value) throws Exception;

    /**
     * A {@link BlockingMapper} that also gets the idempotency key and the number of the attempt.
     *
     * @param <K> the key
     * @param <V> the value
     * @param <R> the result
     */
    @FunctionalInterface
    interface WithCall<K extends @Nullable Object, V extends @Nullable Object, R extends @Nullable Object> {
        /** Returns the result. */
        R apply(K key, V value, AsyncCall<?, ?> call) throws Exception;
    }
}
