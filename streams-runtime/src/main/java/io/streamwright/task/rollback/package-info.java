/**
 * Internal: the in-memory state of a task that follows its commits and rollbacks.
 *
 * <p>Runs on the thread of the worker that owns the task. Uses no other package.
 */
@NullMarked
package io.streamwright.task.rollback;

import org.jspecify.annotations.NullMarked;
