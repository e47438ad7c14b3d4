/**
 * Internal: the embedded log: an in-process log with its own transaction coordinator, stored in a directory or in
 * memory.
 *
 * <p>This package has its clients, which run on their callers' threads and send requests to a single event loop ({@code
 * .execution}). Readers ({@code .read}) bypass the loop. Uses its subpackages and {@code loop}, and does not depend on
 * tasks or the Kafka log.
 */
@NullMarked
package io.streamwright.log.embedded;

import org.jspecify.annotations.NullMarked;
