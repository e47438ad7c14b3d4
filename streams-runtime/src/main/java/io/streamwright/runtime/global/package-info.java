/**
 * Keeps global stores up to date with their topics.
 *
 * <p>Runs on the global thread. May use {@code runtime.reading}, {@code task}, {@code store}, {@code transaction} and
 * {@code log}, but not the workers or the application's life cycle.
 */
@NullMarked
package io.streamwright.runtime.global;

import org.jspecify.annotations.NullMarked;
