/**
 * Internal: the sources, processors and sinks of one task, and the context that they share.
 *
 * <p>Runs on the thread that owns the task. May use the other packages below {@code task}, {@code store}, {@code log} and
 * the API. Independent of the task's life cycle and of when it commits.
 */
@NullMarked
package io.streamwright.task.graph;

import org.jspecify.annotations.NullMarked;
