package io.streamwright.dsl.operator.distinct;

/**
 * The time bounds of deduplication.
 *
 * @param windowMs the maximum timestamp difference between duplicates; positive
 * @param latenessMs how far a record may lag behind the newest forwarded one without being dropped as late
 */
public record Distinctness(long windowMs, long latenessMs) {

    /** Returns the retention needed to find the oldest possible duplicate of a maximally late record. */
    public long retentionMs() {
        return windowMs + latenessMs + 1;
    }

    /**
     * Returns deduplication bounds with the window {@code windowMs} that accept records as late as a store retention of
     * {@code retentionMs} allows.
     */
    public static Distinctness within(long windowMs, long retentionMs) {
        return new Distinctness(windowMs, retentionMs - windowMs - 1);
    }
}
