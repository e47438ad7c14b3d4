/**
 * Internal: an instance's participation in rebalances, and its watch over the other instances.
 *
 * <p>Runs on the membership and failover threads. May use {@code assign}, {@code log} and the status board, but not the workers.
 */
@NullMarked
package io.streamwright.runtime.group;

import org.jspecify.annotations.NullMarked;
