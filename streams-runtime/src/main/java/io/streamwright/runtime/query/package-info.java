/**
 * Internal: interactive queries for store contents and metadata.
 *
 * <p>Queries read task views on the calling thread, without waiting for workers. May use {@code assign}, {@code store},
 * {@code log} and the public packages, but not the workers.
 */
@NullMarked
package io.streamwright.runtime.query;

import org.jspecify.annotations.NullMarked;
