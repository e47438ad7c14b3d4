/**
 * Internal: shares a log directory between local processes. One process owns it and serves the others; clients follow when the
 * owner changes.
 *
 * <p>Runs on the callers' threads. Uses {@code log}, {@code loop}, {@code socket}, {@code protocol} and the directory
 * lock from {@code storage}.
 */
@NullMarked
package io.streamwright.log.embedded.shared;

import org.jspecify.annotations.NullMarked;
