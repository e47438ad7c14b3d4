package io.streamwright.kstream;

import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Starts one call for several records, whose keys differ unless they are null. It runs on a stream thread, so it must not
 * block.
 *
 * @param <K> the key
 * @param <V> the value
 * @param <R> the result
 */
@FunctionalInterface
public interface BatchMapper<K extends @Nullable Object, V extends @Nullable Object, R extends @Nullable Object> {
    /** Returns the future results, one for each record and in the same order. */
    CompletionStage<? extends List<? extends R>> apply(List<AsyncCall<K, V>> records) throws Exception;
}
