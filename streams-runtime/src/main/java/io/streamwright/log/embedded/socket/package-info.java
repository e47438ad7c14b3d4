/**
 * Internal: the protocol through which other local processes use an embedded log, over a Unix domain socket.
 *
 * <p>The server runs one thread per connection; clients run on their callers' threads. Uses {@code log}, {@code loop}
 * and {@code protocol}.
 *
 * <p>A writer in another process buffers its transaction, if necessary in {@code java.io.tmpdir}, and sends it when it
 * commits. An invalid record therefore fails the commit. If the writer stalls while sending, the process that owns the
 * log aborts the transaction, and the writer sends the transaction again. Only the owner's user and root can connect.
 * On a file system without sockets, other processes are refused.
 */
@NullMarked
package io.streamwright.log.embedded.socket;

import org.jspecify.annotations.NullMarked;
