/**
 * Internal: locks a directory against other processes and other users in this process, and closes one to other accounts.
 *
 * <p>Thread-safe. Uses no other package of the engine.
 */
@NullMarked
package io.streamwright.lock;

import org.jspecify.annotations.NullMarked;
