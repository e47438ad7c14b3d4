/**
 * Internal: the storage interfaces for committed state, with implementations for in-memory and user-supplied stores.
 *
 * <p>Run by the worker that owns the task. Unaware of transactions: all data written here is already committed. May use
 * {@code loop} and the public packages.
 */
@NullMarked
package io.streamwright.store.committed;

import org.jspecify.annotations.NullMarked;
