/**
 * Internal: the store format, changelog format and eviction order of suppression buffers. Timers use the same order.
 *
 * <p>Used by the worker that owns the task. May use the public packages.
 */
@NullMarked
package io.streamwright.store.buffer;

import org.jspecify.annotations.NullMarked;
