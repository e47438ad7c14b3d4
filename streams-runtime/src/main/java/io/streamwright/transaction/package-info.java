/**
 * Internal: one task's transaction: begin, prepare, commit, abort, rewind, and recovery from errors.
 *
 * <p>Runs on the thread of the worker that owns the task. May use {@code store}, {@code log} and the API's {@code errors}; knows
 * neither records nor processors.
 */
@NullMarked
package io.streamwright.transaction;

import org.jspecify.annotations.NullMarked;
