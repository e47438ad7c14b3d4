/**
 * Internal: the engine's interfaces of a log, and the client-side logic that is the same for every log: the order of a writer's
 * calls, scans of a partition, spooling, and lookups that do not block.
 *
 * <p>Run by the calling thread, or by the log's threads for blocking calls. May use {@code log} and {@code loop}.
 */
@NullMarked
package io.streamwright.log.client;

import org.jspecify.annotations.NullMarked;
