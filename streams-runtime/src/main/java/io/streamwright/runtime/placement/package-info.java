/**
 * Internal: checks that the rows of a joined table are in the partitions where the join looks for them.
 *
 * <p>Runs on the workers, and searches on background threads. May use {@code assign}, {@code task}, {@code store} and {@code log}.
 */
@NullMarked
package io.streamwright.runtime.placement;

import org.jspecify.annotations.NullMarked;
