/**
 * Internal: application and task metrics, built on the kafka-clients registry.
 *
 * <p>Components count in plain fields and time a sample of their work; any thread may read the metrics. May use the public packages and {@code
 * loop}.
 */
@NullMarked
package io.streamwright.metrics;

import org.jspecify.annotations.NullMarked;
