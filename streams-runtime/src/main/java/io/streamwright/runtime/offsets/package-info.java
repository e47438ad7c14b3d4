/**
 * Internal: tells committed offsets that have expired from offsets that were never committed.
 *
 * <p>Run by the starting thread and the workers. May use {@code assign}, {@code log} and {@code loop}.
 */
@NullMarked
package io.streamwright.runtime.offsets;

import org.jspecify.annotations.NullMarked;
