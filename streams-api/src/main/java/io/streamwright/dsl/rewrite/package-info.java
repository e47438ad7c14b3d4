/**
 * Internal: result-preserving rewrites of the logical plan, and the analyses of its tables that lowering needs.
 *
 * <p>Runs on the thread that builds the topology. May use {@code dsl.plan} and {@code dsl.operator}.
 */
@NullMarked
package io.streamwright.dsl.rewrite;

import org.jspecify.annotations.NullMarked;
