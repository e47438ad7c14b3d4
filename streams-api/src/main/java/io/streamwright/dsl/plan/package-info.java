/**
 * Internal: the logical plan, with one immutable node per DSL operation.
 *
 * <p>Recorded by {@code io.streamwright.dsl} on the thread that builds the topology, then rewritten and lowered. May
 * use {@code dsl.operator}, {@code processor}, {@code state} and {@code topology}.
 */
@NullMarked
package io.streamwright.dsl.plan;

import org.jspecify.annotations.NullMarked;
