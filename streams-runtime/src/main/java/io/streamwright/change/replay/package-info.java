/**
 * Internal: brings replayed dead letters to the tasks that skipped them, through a topic of the application.
 *
 * <p>Topics are read in the background, and records are applied on the task's thread.
 */
@NullMarked
package io.streamwright.change.replay;

import org.jspecify.annotations.NullMarked;
