/**
 * Internal: one task: its life cycle, and the pipeline that passes its input through its graph in transactions.
 *
 * <p>Runs on the thread of the worker that owns the task. May use its sub-packages, {@code transaction}, {@code store},
 * {@code log}, {@code loop} and the API; does not depend on workers or a particular log.
 */
@NullMarked
package io.streamwright.task;

import org.jspecify.annotations.NullMarked;
