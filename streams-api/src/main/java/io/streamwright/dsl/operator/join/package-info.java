/**
 * Internal: primary-key table-table joins, stream-table joins, and their table lookups.
 *
 * <p>Processors run on their task's thread. May use {@code dsl.operator} and its dependencies.
 */
@NullMarked
package io.streamwright.dsl.operator.join;

import org.jspecify.annotations.NullMarked;
