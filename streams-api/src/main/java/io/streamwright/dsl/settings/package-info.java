/**
 * Internal: reads and validates the options of DSL calls, such as names, serdes, stores and partition counts.
 *
 * <p>Runs on the thread that builds the topology. May use {@code dsl.operator}, {@code kstream}, {@code processor} and
 * {@code state}.
 */
@NullMarked
package io.streamwright.dsl.settings;

import org.jspecify.annotations.NullMarked;
