/**
 * Internal: the DSL implementation: records DSL calls as a logical plan, and lowers (translates) the plan to a
 * topology.
 *
 * <p>Runs on the thread that builds the topology. May use {@code kstream}, {@code processor}, {@code state}, {@code
 * topology} and its own subpackages.
 */
@NullMarked
package io.streamwright.dsl;

import org.jspecify.annotations.NullMarked;
