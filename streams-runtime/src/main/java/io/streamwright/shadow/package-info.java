/**
 * Public API: compares the outputs of a shadow with those of its original, switches to it, and clears up afterwards.
 *
 * <p>Runs on the caller's thread.
 */
@NullMarked
package io.streamwright.shadow;

import org.jspecify.annotations.NullMarked;
