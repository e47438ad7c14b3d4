/**
 * Internal: client-side logic that is the same for every log: the order of a writer's calls, and scans of a partition.
 *
 * <p>Run by the calling thread. May use {@code log} and {@code loop}.
 */
@NullMarked
package io.streamwright.log.client;

import org.jspecify.annotations.NullMarked;
