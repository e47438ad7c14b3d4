/**
 * Internal: brings active, standby and global stores up to their changelogs.
 *
 * <p>Run by the thread that owns the stores. May use {@code log}, {@code loop}, {@code store.committed} and {@code store.view}.
 */
@NullMarked
package io.streamwright.store.changelog;

import org.jspecify.annotations.NullMarked;
