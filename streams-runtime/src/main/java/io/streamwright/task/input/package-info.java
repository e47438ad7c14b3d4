/**
 * Internal: a task's input: the queues of fetched records, their processing order and the start offsets.
 *
 * <p>Runs on the thread of the worker that owns the task. May use {@code task.rollback}, {@code log}, {@code
 * topology} and the API. Independent of the processor graph and the transaction.
 */
@NullMarked
package io.streamwright.task.input;

import org.jspecify.annotations.NullMarked;
