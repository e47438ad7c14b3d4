package io.streamwright.log.embedded.cleaner;

/**
 * The append time and newest record timestamp of a batch, which decide when it is old enough for deletion or
 * compaction.
 *
 * @param maxTimestamp the largest event time; 0 for a batch without committed records
 */
record BatchAge(long appendedAtMs, long maxTimestamp) {}
