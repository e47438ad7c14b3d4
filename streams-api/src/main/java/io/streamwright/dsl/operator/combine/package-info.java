/**
 * Internal: aggregation before a repartition topic, and that topic's format.
 *
 * <p>Processors run on their task's thread. May use {@code dsl.operator} and its dependencies.
 */
@NullMarked
package io.streamwright.dsl.operator.combine;

import org.jspecify.annotations.NullMarked;
