/**
 * Internal: the test driver's access to the engine, whose classes are private to the public package {@code runtime}.
 *
 * <p>Run by the test's thread.
 */
@NullMarked
package io.streamwright.runtime.driven;

import org.jspecify.annotations.NullMarked;
