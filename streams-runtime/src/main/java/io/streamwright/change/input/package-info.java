/**
 * Internal: tells whether an input still has the records that stores need, for savepoints, restores, resets, shadows, switches and running tasks.
 *
 * <p>Run by the thread of a command or a start, or in the background.
 */
@NullMarked
package io.streamwright.change.input;

import org.jspecify.annotations.NullMarked;
