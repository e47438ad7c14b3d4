package io.streamwright.log.embedded.cleaner;

import io.streamwright.bytes.HeapShare;

/**
 * Bounds the memory used for compaction and retention.
 *
 * @param chunkBytes about how many bytes of batches are read, and replaced, at once
 * @param offsetMapBytes the size of the key-to-offset map at which a compaction leaves further records to the next one
 */
public record CleanerLimits(long chunkBytes, long offsetMapBytes) {
    public static final CleanerLimits DEFAULT = new CleanerLimits(1 << 20, HeapShare.EMBEDDED_LOG_CLEANER.bytes());
}
