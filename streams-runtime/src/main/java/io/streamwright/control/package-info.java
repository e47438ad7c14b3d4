/**
 * Internal: an application's deployment topic: its entries, the image that they add up to, and the ways to read, follow and write
 * it. No other package knows its keys or values.
 *
 * <p>Run by starting instances and by commands; the follower has a thread of its own. May use the core, which must not use it.
 */
@NullMarked
package io.streamwright.control;

import org.jspecify.annotations.NullMarked;
