/**
 * A simulated cluster on one thread: nodes, disks, a network, clients and faults, all drawn from one seed. It runs the
 * production protocol code.
 */
@org.jspecify.annotations.NullMarked
package io.streamwright.log.embedded.simulation.cluster;
