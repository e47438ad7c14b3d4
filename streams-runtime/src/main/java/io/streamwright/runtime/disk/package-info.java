/**
 * Internal: the local state directory: who may use it, and its cleanup.
 *
 * <p>Runs on the cleanup thread and on the thread that starts or cleans up the application. May use {@code store} and
 * {@code lock}.
 */
@NullMarked
package io.streamwright.runtime.disk;

import org.jspecify.annotations.NullMarked;
