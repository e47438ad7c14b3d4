/**
 * Public API: the built-in task assignors (KIP-924). Called by one thread at a time. May use {@code placement}.
 */
@NullMarked
package io.streamwright.processor.assignment.assignors;

import org.jspecify.annotations.NullMarked;
