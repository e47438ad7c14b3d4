/**
 * Internal: stream-stream joins. Each side has a window store, and unmatched records are also kept in a shared store
 * until their window closes.
 *
 * <p>Processors run on their task's thread. May use {@code dsl.operator}, the join types of {@code dsl.operator.join}
 * and the stream time of {@code dsl.operator.window}.
 */
@NullMarked
package io.streamwright.dsl.operator.streamjoin;

import org.jspecify.annotations.NullMarked;
