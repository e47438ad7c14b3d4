package io.streamwright.processor.api;

import io.streamwright.processor.PunctuationType;
import org.jspecify.annotations.Nullable;

/**
 * A timer of a key; see {@link Timers}.
 *
 * @param name tells the timers of one key apart
 * @param type whether it is due in event time or in wall-clock time
 * @param dueMs in ms since the epoch
 * @param <K> the key
 * @param <P> the payload
 */
public record Timer<K extends @Nullable Object, P extends @Nullable Object>(
        K key, String name, PunctuationType type, long dueMs, P payload) {}
