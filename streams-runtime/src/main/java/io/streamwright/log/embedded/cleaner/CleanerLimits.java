package io.streamwright.log.embedded.cleaner;

/**
 * Bounds the cleaner's memory.
 *
 * @param chunkBytes about how many bytes of batches are read, and replaced, at once
 * @param offsetMapBytes the size of the keys at which a pass leaves further records to the next pass
 */
public record CleanerLimits(long chunkBytes, long offsetMapBytes) {
    public static final CleanerLimits DEFAULT =
            new CleanerLimits(1 << 20, Math.min(256L << 20, Runtime.getRuntime().maxMemory() / 16));
}
