/**
 * Internal: a task's output: topic lookup, partitioning and appending to the transaction.
 *
 * <p>Runs on the thread of the worker that owns the task. May use {@code task.rollback}, {@code transaction}, {@code log}
 * and the API. Independent of the processor graph and the exception handlers.
 */
@NullMarked
package io.streamwright.task.output;

import org.jspecify.annotations.NullMarked;
