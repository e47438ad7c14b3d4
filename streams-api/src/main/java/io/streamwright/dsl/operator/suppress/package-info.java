/**
 * Internal: the {@code KTable.suppress} operator.
 *
 * <p>Processors run on their task's thread. May use {@code dsl.operator}, the public packages and {@code topology}.
 */
@NullMarked
package io.streamwright.dsl.operator.suppress;

import org.jspecify.annotations.NullMarked;
