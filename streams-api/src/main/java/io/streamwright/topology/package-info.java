/**
 * Internal: the representation of a topology: nodes, stores and internal topics, split into sub-topologies.
 *
 * <p>{@link io.streamwright.topology.TopologyGraph} collects and validates them on the thread that builds the topology.
 * The result is an immutable {@link io.streamwright.topology.Blueprint} for the engine. May use the
 * public packages.
 */
@NullMarked
package io.streamwright.topology;

import org.jspecify.annotations.NullMarked;
