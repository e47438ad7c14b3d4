/**
 * The key format of the index that finds a store's rows by timestamp.
 *
 * <p>Used by the worker that owns the task. May use {@code store.committed}.
 */
@NullMarked
package io.streamwright.store.expiry;

import org.jspecify.annotations.NullMarked;
