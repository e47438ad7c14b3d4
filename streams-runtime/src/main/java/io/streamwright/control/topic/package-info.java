/**
 * Internal: an application's deployment topic: the image that its entries add up to, and the ways to read, follow and write it.
 *
 * <p>Run by starting instances and by commands; the follower has a thread of its own.
 */
@NullMarked
package io.streamwright.control.topic;

import org.jspecify.annotations.NullMarked;
