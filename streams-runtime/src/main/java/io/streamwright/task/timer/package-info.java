/**
 * Internal: the timers of processors, as rows of a key-value store.
 *
 * <p>Runs on the thread of the worker that owns the task. May use the public packages, {@code topology} and {@code
 * store}.
 */
@NullMarked
package io.streamwright.task.timer;

import org.jspecify.annotations.NullMarked;
