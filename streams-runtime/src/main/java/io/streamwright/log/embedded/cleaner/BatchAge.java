package io.streamwright.log.embedded.cleaner;

/**
 * The header fields that decide when a batch is due for cleaning.
 *
 * @param maxTimestamp the largest event time; 0 for a batch without committed records
 */
record BatchAge(long appendedAtMs, long maxTimestamp) {}
