/**
 * Internal: derives tasks and internal topics from a topology, and assigns the tasks to instances.
 *
 * <p>Runs on the starting thread and, in a rebalance, on the membership thread. May use {@code topology} and the API.
 * Depends on topic metadata, but not on running tasks.
 */
@NullMarked
package io.streamwright.assign;

import org.jspecify.annotations.NullMarked;
