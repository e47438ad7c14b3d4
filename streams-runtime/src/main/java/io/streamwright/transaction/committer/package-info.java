/**
 * Internal: the committers, which send the tasks' commits to the log, one or many in a transaction.
 *
 * <p>A task buffers its records in a {@code BufferingWriter}, on its worker's thread, and seals them with its offsets as a
 * {@code TaskCommit}. The {@code CommitQueue} forms bundles, and each {@code Committer} sends one at a time, driven by
 * {@code Loops}. May use {@code transaction}, {@code log} and {@code loop}.
 */
@NullMarked
package io.streamwright.transaction.committer;

import org.jspecify.annotations.NullMarked;
