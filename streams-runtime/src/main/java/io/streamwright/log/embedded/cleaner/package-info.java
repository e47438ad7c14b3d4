/**
 * Internal: retention and compaction of the embedded log.
 *
 * <p>One background thread reads decided batches from storage, and sends each change to the log's loop. Uses {@code
 * log.embedded.execution} and the packages below it.
 *
 * <p>Under load, a partition can grow to four times its compacted size. A compaction pass takes up to a sixteenth of
 * the heap. Unlike on Kafka:
 *
 * <ul>
 *   <li>In a compacted topic named {@code *-changelog}, {@code retention.ms} and {@code min.compaction.lag.ms} must
 *       also have passed in event time. Open windows therefore survive a long stop.
 *   <li>Tombstones stay until all open readers have passed them. A closed store that has missed a tombstone is rebuilt.
 *   <li>A compacted topic accepts records without a key, and compaction keeps them.
 * </ul>
 */
@NullMarked
package io.streamwright.log.embedded.cleaner;

import org.jspecify.annotations.NullMarked;
