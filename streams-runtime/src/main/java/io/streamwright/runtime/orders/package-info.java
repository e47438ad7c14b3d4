/**
 * Internal: decides what a drain, a cut, a pause or a shadow means for the tasks of an instance.
 *
 * <p>Any thread reports a cause, and workers read the resulting orders. May use {@code task.input}.
 */
@NullMarked
package io.streamwright.runtime.orders;

import org.jspecify.annotations.NullMarked;
