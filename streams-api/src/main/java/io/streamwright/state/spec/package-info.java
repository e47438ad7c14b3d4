/**
 * Internal: the descriptions of the built-in stores, which suppliers and builders hand to the engine.
 *
 * <p>Built by the thread that builds the topology. The stores are in another module and are loaded with
 * {@link java.util.ServiceLoader}. May use the public packages.
 */
@NullMarked
package io.streamwright.state.spec;

import org.jspecify.annotations.NullMarked;
