/**
 * Internal: the buffer that delays stream records for the grace period of a join, and its storage format.
 *
 * <p>Run by the worker that owns the task. May use {@code store}, {@code store.buffer}, {@code store.committed}, {@code
 * log}, {@code topology} and the public packages.
 */
@NullMarked
package io.streamwright.store.records;

import org.jspecify.annotations.NullMarked;
