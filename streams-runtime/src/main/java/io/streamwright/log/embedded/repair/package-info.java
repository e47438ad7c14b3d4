/**
 * Internal: salvages a damaged embedded log into a new directory.
 *
 * <p>Runs on the caller's thread while the log is closed. Uses {@code log.embedded.execution} and the packages below it.
 */
@NullMarked
package io.streamwright.log.embedded.repair;

import org.jspecify.annotations.NullMarked;
