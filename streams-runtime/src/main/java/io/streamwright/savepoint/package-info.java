/**
 * Public API: the state of a stopped application as files, which can be read, changed and restored to any log.
 *
 * <p>Runs on the caller's thread, and needs no topology.
 */
@NullMarked
package io.streamwright.savepoint;

import org.jspecify.annotations.NullMarked;
