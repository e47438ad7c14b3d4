/**
 * Internal: the DSL operators, implemented as ordinary processors with no dependency on the engine.
 *
 * <p>Processors run on their task's thread. May use {@code kstream}, {@code processor}, {@code state} and {@code
 * topology}.
 */
@NullMarked
package io.streamwright.dsl.operator;

import org.jspecify.annotations.NullMarked;
