/**
 * Public API: assigns tasks to the instances of an application (KIP-924).
 *
 * <p>One instance runs the assignor for the whole group; nothing here is shared between threads. May use {@code
 * placement}.
 */
@NullMarked
package io.streamwright.processor.assignment;

import org.jspecify.annotations.NullMarked;
