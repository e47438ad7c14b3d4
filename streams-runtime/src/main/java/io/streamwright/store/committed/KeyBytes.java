package io.streamwright.store.committed;

import io.streamwright.loop.HashSeed;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * Hashes and compares serialized keys, eight bytes at a time. The results of {@code hash} and {@link #head} are never
 * persisted.
 */
public final class KeyBytes {
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    private KeyBytes() {}

    /** Returns the hash of a key. {@code Bytes.hashCode} would map the first million long keys to about 23,000 values. */
    public static int hash(byte[] key) {
        return hash(key, 0, key.length);
    }

    /** Returns the hash of the key in {@code [start, end)}. */
    public static int hash(byte[] bytes, int start, int end) {
        long hash = HashSeed.VALUE + (end - start) * MULTIPLIER;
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

    /** Compares the key in {@code [start, end)} with another as unsigned bytes. Faster than the JDK's method on short keys. */
    public static int compare(byte[] bytes, int start, int end, byte[] other) {
        int common = Math.min(end - start, other.length);
        int index = 0;
        for (; index + Long.BYTES <= common; index += Long.BYTES) {
            long word = (long) LONGS.get(bytes, start + index);
            long otherWord = (long) LONGS.get(other, index);
            if (word != otherWord) {
                return Long.compareUnsigned(word, otherWord);
            }
        }
        for (; index < common; index++) {
            if (bytes[start + index] != other[index]) {
                return Byte.compareUnsigned(bytes[start + index], other[index]);
            }
        }
        return end - start - other.length;
    }

    /**
     * Packs the first eight bytes of {@code [start, end)}, padded with zeros, into a long for fast key comparison.
     * Comparing two results as signed numbers gives the unsigned order of those bytes.
     */
    public static long head(byte[] bytes, int start, int end) {
        if (end - start >= Long.BYTES) {
            return (long) LONGS.get(bytes, start) ^ Long.MIN_VALUE;
        }
        long head = 0;
        for (int index = start; index < start + Long.BYTES; index++) {
            head = (head << Byte.SIZE) | (index < end ? bytes[index] & 0xFF : 0);
        }
        return head ^ Long.MIN_VALUE;
    }

    /** Returns a new array with {@code prefix} as eight big-endian bytes, followed by {@code key}. */
    public static byte[] withPrefix(long prefix, byte[] key) {
        byte[] bytes = new byte[Long.BYTES + key.length];
        LONGS.set(bytes, 0, prefix);
        System.arraycopy(key, 0, bytes, Long.BYTES, key.length);
        return bytes;
    }
}
