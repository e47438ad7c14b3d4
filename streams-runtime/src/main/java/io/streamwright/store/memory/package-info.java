/**
 * Internal: the memory tier of committed state: entries on the heap in front of RocksDB, under one budget for the
 * process.
 *
 * <p>Workers, queries and the write-behind thread meet here, under one lock per task. Uses {@code store.committed} and
 * {@code loop}. The design is described in docs/internals/state.md.
 */
@NullMarked
package io.streamwright.store.memory;

import org.jspecify.annotations.NullMarked;
