/** The invariants of every run, one class each. */
@org.jspecify.annotations.NullMarked
package io.streamwright.log.embedded.simulation.check;
