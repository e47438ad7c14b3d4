/**
 * Internal: the processor of {@code KTable.groupBy}, and the repartition format that carries old and new values.
 *
 * <p>Processors run on their task's thread. May use {@code dsl.operator} and its dependencies.
 */
@NullMarked
package io.streamwright.dsl.operator.regroup;

import org.jspecify.annotations.NullMarked;
