package io.streamwright.kstream;

import org.jspecify.annotations.Nullable;

/**
 * One attempt to get the result for a record. The key and value are copies that belong to this attempt.
 *
 * @param <K> the key
 * @param <V> the value
 */
public interface AsyncCall<K extends @Nullable Object, V extends @Nullable Object> {
    /** Returns the record's key. */
    K key();

    /** Returns the record's value. */
    V value();

    /**
     * Returns 32 hexadecimal digits with which a service can recognize a repeated call. No two records share them, and
     * they are the same in each attempt, also after an abort, a crash or a hand-over, because the record is committed before
     * its first attempt. A replay of the record's dead letter keeps them too.
     *
     * @throws IllegalStateException if {@link Async#withoutIdempotencyKey} is set
     */
    String idempotencyKey();

    /** Returns the number of this attempt, from 1. It starts over when the task returns to its last commit. */
    int attempt();
}
