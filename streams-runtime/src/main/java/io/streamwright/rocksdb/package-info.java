/** Internal: loads the native library of RocksDB, for the state stores and the embedded log. Thread-safe. */
@NullMarked
package io.streamwright.rocksdb;

import org.jspecify.annotations.NullMarked;
