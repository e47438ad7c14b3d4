/**
 * Internal: salvages a damaged embedded log into a new directory.
 *
 * <p>Runs on the caller's thread while the log is closed. Uses {@code log.embedded.execution} and the packages below it.
 *
 * <p>What a repair loses depends on the damaged file:
 *
 * <ul>
 *   <li>{@code CURRENT} or {@code log.marker}: nothing.
 *   <li>The manifest: nothing if its copy is current, as after a clean close. At worst, all but the write-ahead files.
 *   <li>A write-ahead file: the commits from that point on.
 *   <li>A blob file: the affected batches, whose transactions stay incomplete.
 *   <li>An SST file: the affected range of topics, offsets or batches, which can be all of them.
 * </ul>
 */
@NullMarked
package io.streamwright.log.embedded.repair;

import org.jspecify.annotations.NullMarked;
