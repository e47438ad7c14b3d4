/**
 * Internal: handles and counts records that cannot be deserialized, processed or written, using the application's
 * exception handlers.
 *
 * <p>Runs on the thread of the worker that owns the task. May use {@code task.output}, {@code task.rollback},
 * {@code transaction}, {@code log} and the API. Independent of the processor graph and of transaction recovery.
 */
@NullMarked
package io.streamwright.task.fault;

import org.jspecify.annotations.NullMarked;
