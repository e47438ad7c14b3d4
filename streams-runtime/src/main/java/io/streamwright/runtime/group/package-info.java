/**
 * Internal: an instance's participation in rebalances.
 *
 * <p>Runs on the membership thread. May use {@code assign} and {@code log}, but not the workers.
 */
@NullMarked
package io.streamwright.runtime.group;

import org.jspecify.annotations.NullMarked;
