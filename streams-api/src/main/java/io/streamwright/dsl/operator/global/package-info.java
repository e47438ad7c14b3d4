/**
 * Internal: the processors that update a global table and join a stream with it.
 *
 * <p>Updates run on the global thread, and joins on their task's thread. May use {@code dsl.operator} and its
 * dependencies.
 */
@NullMarked
package io.streamwright.dsl.operator.global;

import org.jspecify.annotations.NullMarked;
