/**
 * Internal: the wait for space on the disk of a state directory.
 *
 * <p>Run by any thread that writes there. May use {@code loop}.
 */
@NullMarked
package io.streamwright.store.disk;

import org.jspecify.annotations.NullMarked;
