/**
 * Internal: building blocks of event loops: threads, mailboxes, clocks and thread confinement checks.
 *
 * <p>The only package that creates threads or reads the system clock. Uses no other package of the engine.
 */
@NullMarked
package io.streamwright.loop;

import org.jspecify.annotations.NullMarked;
