/**
 * Internal: the operator that calls slow services without holding up its task.
 *
 * <p>Processors run on their task's thread, and calls complete on any. May use {@code dsl.operator}, the public packages and
 * {@code topology}.
 */
@NullMarked
package io.streamwright.dsl.operator.async;

import org.jspecify.annotations.NullMarked;
