/**
 * Internal: the key formats and retention rules of window and session stores.
 *
 * <p>May use {@code store.committed} and the public packages.
 */
@NullMarked
package io.streamwright.store.window;

import org.jspecify.annotations.NullMarked;
