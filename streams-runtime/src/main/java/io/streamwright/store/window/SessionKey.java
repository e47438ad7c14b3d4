package io.streamwright.store.window;

import io.streamwright.store.committed.KeyBytes;
import java.util.Arrays;

/**
 * Encodes the changelog key of a session, as in Kafka Streams: the serialized key, the session end and the session
 * start (8 bytes each, big-endian).
 */
public final class SessionKey {
    /** Number of bytes after the serialized key. */
    static final int SUFFIX_BYTES = 2 * Long.BYTES;

    private SessionKey() {}

    /** Encodes a changelog key. */
    public static byte[] of(byte[] key, long startMs, long endMs) {
        byte[] bytes = Arrays.copyOf(key, key.length + SUFFIX_BYTES);
        KeyBytes.setLong(bytes, key.length, endMs);
        KeyBytes.setLong(bytes, key.length + Long.BYTES, startMs);
        return bytes;
    }

    /**
     * Returns the session's end timestamp from its changelog key or its local store key, which end in the same bytes.
     */
    public static long endOf(byte[] sessionKey) {
        return KeyBytes.longAt(sessionKey, sessionKey.length - SUFFIX_BYTES);
    }

    /**
     * Returns the session's start timestamp from its changelog key or its local store key, which end in the same bytes.
     */
    public static long startOf(byte[] sessionKey) {
        return KeyBytes.longAt(sessionKey, sessionKey.length - Long.BYTES);
    }
}
