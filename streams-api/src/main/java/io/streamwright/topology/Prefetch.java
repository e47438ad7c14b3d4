package io.streamwright.topology;

import org.jspecify.annotations.Nullable;

/**
 * Loads memory into the CPU cache before it is needed.
 *
 * <p>Java has no prefetch instruction, so a prefetch is an ordinary read. It returns a number that depends on the
 * memory, and the caller must store that number, or the compiler removes the read.
 */
public final class Prefetch {
    /** Fewer records or entries than this are not worth a pass of their own. */
    public static final int MIN_BATCH = 8;

    private Prefetch() {}

    /** Reads the length and the last byte of an array, since even a short one often spans two cache lines. */
    public static int array(byte @Nullable [] bytes) {
        return bytes == null || bytes.length == 0 ? 0 : bytes[bytes.length - 1];
    }
}
