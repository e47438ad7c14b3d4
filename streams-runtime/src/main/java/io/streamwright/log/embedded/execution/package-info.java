/**
 * Internal: the embedded log's event loop, which executes requests and stores their changes in one write per iteration.
 *
 * <p>The loop owns the state machines of {@code log.embedded.coordinator}, {@code .partition} and {@code .group}, and
 * accepts requests from any thread. It also uses {@code log.embedded.storage} and {@code .batch}, and publishes to
 * {@code .read}.
 */
@NullMarked
package io.streamwright.log.embedded.execution;

import org.jspecify.annotations.NullMarked;
