/**
 * Internal: group commit, which commits many tasks in one transaction of the log.
 *
 * <p>A task buffers its records in a {@code GroupedWriter}, on its worker's thread, and seals them with its offsets as a
 * {@code TaskCommit}. The {@code CommitQueue} forms groups, and each {@code Committer} sends one at a time, on a thread of
 * its own. May use {@code transaction}, {@code log} and {@code loop}.
 */
@NullMarked
package io.streamwright.transaction.committer;

import org.jspecify.annotations.NullMarked;
