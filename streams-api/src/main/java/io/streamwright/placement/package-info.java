/**
 * Internal: the task placement algorithms behind {@code processor.assignment}.
 *
 * <p>They are deterministic and depend only on their arguments. May use the public API.
 */
@NullMarked
package io.streamwright.placement;

import org.jspecify.annotations.NullMarked;
