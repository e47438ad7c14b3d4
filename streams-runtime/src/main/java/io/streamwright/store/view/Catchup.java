package io.streamwright.store.view;

/**
 * The restore progress of a store.
 *
 * @param position the next changelog offset to restore
 * @param endOffset the offset at which the restore is complete
 */
public record Catchup(long position, long endOffset) {

    /** Returns the number of offsets left to restore. */
    public long missing() {
        return Math.max(0, endOffset - position);
    }
}
