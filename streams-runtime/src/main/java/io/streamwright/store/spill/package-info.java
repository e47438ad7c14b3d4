/**
 * Internal: the temporary databases in which a transaction's buffers continue when they outgrow the heap.
 *
 * <p>Run by the worker that owns the task; queries may read. May use {@code store.committed}, {@code lock} and {@code loop}.
 */
@NullMarked
package io.streamwright.store.spill;

import org.jspecify.annotations.NullMarked;
