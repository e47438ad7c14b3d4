/**
 * Internal: the values of an application's deployment record, requests and history, and their stored form. No other package knows the
 * keys or values that are written.
 *
 * <p>The values are immutable. May use the core, which must not use it.
 */
@NullMarked
package io.streamwright.control;

import org.jspecify.annotations.NullMarked;
