package io.streamwright.store.window;

import io.streamwright.store.committed.KeyBytes;
import java.util.Arrays;

/**
 * Encodes the changelog key of a window, as in Kafka Streams: the serialized key, the window start (8 bytes) and a
 * sequence number for duplicates (4 bytes), both big-endian.
 */
public final class WindowKey {
    /** Number of bytes after the serialized key. */
    static final int SUFFIX_BYTES = Long.BYTES + Integer.BYTES;

    private WindowKey() {}

    /** Encodes a changelog key. */
    public static byte[] of(byte[] key, long startMs, int sequence) {
        byte[] bytes = Arrays.copyOf(key, key.length + SUFFIX_BYTES);
        KeyBytes.setLong(bytes, key.length, startMs);
        KeyBytes.setInt(bytes, key.length + Long.BYTES, sequence);
        return bytes;
    }

    /**
     * Returns the window's start timestamp from its changelog key or its local store key, which end in the same bytes.
     */
    public static long startOf(byte[] windowKey) {
        return KeyBytes.longAt(windowKey, windowKey.length - SUFFIX_BYTES);
    }

    /**
     * Returns the sequence number that distinguishes duplicates of a window, from its changelog key or its local store
     * key.
     */
    public static int sequenceOf(byte[] windowKey) {
        return KeyBytes.intAt(windowKey, windowKey.length - Integer.BYTES);
    }

    /** Returns the serialized record key from a window's changelog key. */
    public static byte[] keyOf(byte[] windowKey) {
        return Arrays.copyOf(windowKey, windowKey.length - SUFFIX_BYTES);
    }
}
