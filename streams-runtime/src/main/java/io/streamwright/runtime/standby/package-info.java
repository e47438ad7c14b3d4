/**
 * Internal: updates standby tasks from their changelogs, and tracks the local state of inactive tasks.
 *
 * <p>Runs on the standby thread, which starts on demand. May use {@code runtime.reading}, {@code task}, {@code store},
 * {@code transaction} and {@code log}, but not the workers or the application's life cycle.
 */
@NullMarked
package io.streamwright.runtime.standby;

import org.jspecify.annotations.NullMarked;
