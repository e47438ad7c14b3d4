/**
 * The eviction order of LRU stores.
 *
 * <p>Used by the worker that owns the task. Uses no other package.
 */
@NullMarked
package io.streamwright.store.recency;

import org.jspecify.annotations.NullMarked;
