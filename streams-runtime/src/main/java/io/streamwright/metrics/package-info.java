/**
 * Internal: application and task metrics, built on the kafka-clients registry.
 *
 * <p>Workers update them once per batch of work, and any thread may read them. May use the public packages and {@code
 * loop}.
 */
@NullMarked
package io.streamwright.metrics;

import org.jspecify.annotations.NullMarked;
