/**
 * Internal: runs an application as the shadow of another, so that it writes only under its own prefix and never passes that original.
 *
 * <p>Run by the starting thread, unless a class says otherwise.
 */
@NullMarked
package io.streamwright.change.shadow;

import org.jspecify.annotations.NullMarked;
