package io.streamwright.store.committed;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Hashes serialized keys for in-memory tables. The result is never stored.
 *
 * <p>{@code Bytes.hashCode} is not usable here: it maps the first million long keys to about 23,000 values.
 */
public final class KeyHash {
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    private KeyHash() {}

    /** Returns the hash of a key. */
    public static int of(byte[] key) {
        return of(key, 0, key.length);
    }

    /** Returns the hash of the key in {@code [start, end)}. */
    public static int of(byte[] bytes, int start, int end) {
        long hash = (end - start) * MULTIPLIER;
        int next = start;
        for (; next + Long.BYTES <= end; next += Long.BYTES) {
            hash = mix(hash ^ (long) LONGS.get(bytes, next));
        }
        long tail = 0;
        for (; next < end; next++) {
            tail = (tail << Byte.SIZE) | (bytes[next] & 0xFF);
        }
        return Long.hashCode(mix(hash ^ tail));
    }

    private static long mix(long bits) {
        return (bits * MULTIPLIER) ^ Math.multiplyHigh(bits, MULTIPLIER);
    }
}
