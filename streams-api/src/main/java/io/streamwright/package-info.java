/**
 * Public API: the DSL builder, the topology and the configuration.
 *
 * <p>Runs on the thread that builds the topology. Uses this module's other public packages and {@code
 * io.streamwright.dsl}.
 */
@NullMarked
package io.streamwright;

import org.jspecify.annotations.NullMarked;
