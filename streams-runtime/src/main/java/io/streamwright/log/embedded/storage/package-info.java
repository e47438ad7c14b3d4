/**
 * Internal: the embedded log's storage, with atomic writes of batches and state records.
 *
 * <p>It is independent of the protocol: tables hold byte strings, and batches are keyed by partition and offset. The
 * log's loop writes, and any thread reads. The only package of the embedded log that uses RocksDB. Uses
 * {@code log.embedded.batch}.
 */
@NullMarked
package io.streamwright.log.embedded.storage;

import org.jspecify.annotations.NullMarked;
