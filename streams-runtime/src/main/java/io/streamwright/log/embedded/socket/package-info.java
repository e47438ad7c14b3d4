/**
 * Internal: the protocol through which other local processes use an embedded log, over a Unix domain socket.
 *
 * <p>The server runs one thread per connection; clients run on their callers' threads. Uses {@code log}, {@code loop}
 * and {@code protocol}.
 */
@NullMarked
package io.streamwright.log.embedded.socket;

import org.jspecify.annotations.NullMarked;
