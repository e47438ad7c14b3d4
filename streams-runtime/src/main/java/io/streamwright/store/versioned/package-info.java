/**
 * Internal: versioned stores, including their storage format and history retention.
 *
 * <p>Run by the worker that owns the task. May use {@code store}, {@code store.committed}, {@code log} and the public
 * packages.
 */
@NullMarked
package io.streamwright.store.versioned;

import org.jspecify.annotations.NullMarked;
