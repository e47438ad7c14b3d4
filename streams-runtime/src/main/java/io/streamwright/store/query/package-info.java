/**
 * Internal: executes the queries of the {@code query} package against stores, for processors and external callers.
 *
 * <p>Runs on the calling thread. May use the public packages.
 */
@NullMarked
package io.streamwright.store.query;

import org.jspecify.annotations.NullMarked;
