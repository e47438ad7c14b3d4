/** Variants of the protocol with one bug each, which the simulation must find. */
@org.jspecify.annotations.NullMarked
package io.streamwright.log.embedded.simulation.broken;
