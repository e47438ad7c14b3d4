/**
 * Internal: tells whether an input still has the records that stores need, for savepoints, restores, resets, shadows and switches.
 *
 * <p>Run by the thread of a command or a start.
 */
@NullMarked
package io.streamwright.change.input;

import org.jspecify.annotations.NullMarked;
