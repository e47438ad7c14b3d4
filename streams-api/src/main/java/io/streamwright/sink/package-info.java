/**
 * Public API: sinks that write results exactly once to a system with transactions of its own, such as a database.
 *
 * <p>May use {@code processor} and {@code errors}.
 */
@NullMarked
package io.streamwright.sink;

import org.jspecify.annotations.NullMarked;
