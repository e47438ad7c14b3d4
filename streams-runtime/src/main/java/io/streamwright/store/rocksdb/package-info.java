/**
 * Internal: committed state on disk: one RocksDB per task, with one column family per store.
 *
 * <p>Run by the worker that owns the task. Only this package and the embedded log's storage use RocksDB. Unaware of
 * transactions: all data written here is already committed.
 */
@NullMarked
package io.streamwright.store.rocksdb;

import org.jspecify.annotations.NullMarked;
