/**
 * Internal: the {@code KTable.transformValues} operator and its transformer context.
 *
 * <p>Processors run on their task's thread. May use {@code dsl.operator} and its dependencies.
 */
@NullMarked
package io.streamwright.dsl.operator.transform;

import org.jspecify.annotations.NullMarked;
