/**
 * Internal: turns what earlier releases have stored about an application into today's values. It reads their deployment records,
 * savepoints and ledgers, and infers what they did not record. Besides the readers of byte formats, no other class knows that there were releases.
 *
 * <p>Run by starting instances and by commands. It writes nothing itself.
 */
@NullMarked
package io.streamwright.migration;

import org.jspecify.annotations.NullMarked;
