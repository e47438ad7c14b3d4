package io.streamwright.store.window;

import java.nio.ByteBuffer;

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
        return ByteBuffer.allocate(key.length + SUFFIX_BYTES)
                .put(key)
                .putLong(endMs)
                .putLong(startMs)
                .array();
    }

    /**
     * Returns the session's end timestamp from its changelog key or its local store key, which end in the same bytes.
     */
    public static long endOf(byte[] sessionKey) {
        return ByteBuffer.wrap(sessionKey).getLong(sessionKey.length - SUFFIX_BYTES);
    }

    /**
     * Returns the session's start timestamp from its changelog key or its local store key, which end in the same bytes.
     */
    public static long startOf(byte[] sessionKey) {
        return ByteBuffer.wrap(sessionKey).getLong(sessionKey.length - Long.BYTES);
    }
}
