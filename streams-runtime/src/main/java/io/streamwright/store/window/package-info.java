/**
 * Internal: the key formats and retention rules of window and session stores.
 *
 * <p>Contains only immutable types. May use {@code store.committed} and the public packages.
 */
@NullMarked
package io.streamwright.store.window;

import org.jspecify.annotations.NullMarked;
