/** Internal: finds the offsets of a starting point, for resets and restores. */
@NullMarked
package io.streamwright.reset.start;

import org.jspecify.annotations.NullMarked;
