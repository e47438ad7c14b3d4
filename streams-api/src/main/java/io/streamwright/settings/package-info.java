/**
 * Internal: how the engine reads its settings, and the behaviour that depends on the names under which it runs.
 *
 * <p>Used by any thread. May use the public packages.
 */
@NullMarked
package io.streamwright.settings;

import org.jspecify.annotations.NullMarked;
