/**
 * Public API: the Streams DSL's streams, tables, groupings, and the options and functions of their operators.
 *
 * <p>{@code io.streamwright.dsl} implements the interfaces. They are used on the thread that builds the topology, while
 * user functions run on worker threads. May use {@code processor}, {@code state} and {@code errors}.
 */
@NullMarked
package io.streamwright.kstream;

import org.jspecify.annotations.NullMarked;
