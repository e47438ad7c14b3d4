/**
 * Internal: the engine's {@link io.streamwright.topology.Tracer} on OpenTelemetry's API.
 *
 * <p>Runs on the threads of tasks, calls and committers. May use {@code topology} and the API.
 */
@NullMarked
package io.streamwright.opentelemetry;

import org.jspecify.annotations.NullMarked;
