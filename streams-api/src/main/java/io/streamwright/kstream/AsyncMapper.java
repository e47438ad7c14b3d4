package io.streamwright.kstream;

import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Starts a call for a record. It runs on a stream thread, so it must not block.
 *
 * @param <K> the key
 * @param <V> the value
 * @param <R> the result
 */
@FunctionalInterface
public interface AsyncMapper<K extends @Nullable Object, V extends @Nullable Object, R extends @Nullable Object> {
    /** Returns the future result. An exception has the same effect whether it is thrown or completes the stage. */
    CompletionStage<? extends R> apply(K key, V value) throws Exception;

    /**
     * An {@link AsyncMapper} that also gets the idempotency key and the number of the attempt.
     *
     * @param <K> the key
     * @param <V> the value
     * @param <R> the result
     */
    @FunctionalInterface
    interface WithCall<K extends @Nullable Object, V extends @Nullable Object, R extends @Nullable Object> {
        /** Returns the future result. */
        CompletionStage<? extends R> apply(K key, V value, AsyncCall<?, ?> call) throws Exception;
    }
}
