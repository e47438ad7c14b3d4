/**
 * Internal: the state stores of tasks: transactional writes, change logging and restoration.
 *
 * <p>Run by the worker that owns the task. Disk storage comes from a {@link
 * io.streamwright.store.committed.PersistentStorageProvider}, found with {@link java.util.ServiceLoader}. May use
 * {@code log}, {@code loop} and the public packages.
 */
@NullMarked
package io.streamwright.store;

import org.jspecify.annotations.NullMarked;
