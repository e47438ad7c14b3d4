package io.streamwright.kstream;

import org.jspecify.annotations.Nullable;

/**
 * Provides the initial value of an aggregate. If aggregates are mutable, each call must return a new object.
 *
 * <p>Must be thread-safe: any worker thread may call it.
 *
 * @param <VAgg> the aggregates
 */
@FunctionalInterface
public interface Initializer<VAgg extends @Nullable Object> {

    /** Returns the initial aggregate. */
    VAgg apply();
}
