/**
 * Internal: the stateless stream operators.
 *
 * <p>Processors run on their task's thread. May use {@code kstream} and {@code processor}.
 */
@NullMarked
package io.streamwright.dsl.operator.stateless;

import org.jspecify.annotations.NullMarked;
