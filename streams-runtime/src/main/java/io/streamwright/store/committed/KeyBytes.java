package io.streamwright.store.committed;

import io.streamwright.loop.HashSeed;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.List;

/**
 * Hashes and compares serialized keys, eight bytes at a time. The results of {@code hash} and {@link #head} are never
 * persisted.
 */
public final class KeyBytes {
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    private KeyBytes() {}

    /** Returns the hash of a key. {@code Bytes.hashCode} would map the first million long keys to about 23,000 values. */
    public static int hash(byte[] key) {
        return hash(key, 0, key.length);
    }

    /** Returns the hash of the key in {@code [start, end)}. */
    public static int hash(byte[] bytes, int start, int end) {
        long hash = HashSeed.VALUE + (end - start) * MULTIPLIER;
        for (int next = start; next + Long.BYTES < end; next += Long.BYTES) {
            hash = mix(hash ^ (long) LONGS.get(bytes, next));
        }
        return Long.hashCode(mix(mix(hash ^ tail(bytes, start, end))));
    }

    /** Packs the last eight bytes, or all if there are fewer. Overlapping reads avoid a loop of unpredictable length. */
    private static long tail(byte[] bytes, int start, int end) {
        int length = end - start;
        if (length >= Long.BYTES) {
            return (long) LONGS.get(bytes, end - Long.BYTES);
        }
        if (length >= Integer.BYTES) {
            return ((long) (int) INTS.get(bytes, start) << Integer.SIZE)
                    | Integer.toUnsignedLong((int) INTS.get(bytes, end - Integer.BYTES));
        }
        return length == 0
                ? 0
                : (bytes[start] & 0xFF) << 16 | (bytes[start + length / 2] & 0xFF) << 8 | (bytes[end - 1] & 0xFF);
    }

    /** Returns the hash of each key. */
    public static int[] hashes(List<byte[]> keys) {
        int[] hashes = new int[keys.size()];
        for (int index = 0; index < hashes.length; index++) {
            hashes[index] = hash(keys.get(index));
        }
        return hashes;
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

    /** Reads a big-endian long. Unlike a {@code ByteBuffer}, this allocates nothing and is cheap to compile. */
    public static long longAt(byte[] bytes, int index) {
        return (long) LONGS.get(bytes, index);
    }

    public static int intAt(byte[] bytes, int index) {
        return (int) INTS.get(bytes, index);
    }

    public static void setLong(byte[] bytes, int index, long value) {
        LONGS.set(bytes, index, value);
    }

    public static void setInt(byte[] bytes, int index, int value) {
        INTS.set(bytes, index, value);
    }

    /** Returns a new array with {@code prefix} as eight big-endian bytes, followed by {@code key}. */
    public static byte[] withPrefix(long prefix, byte[] key) {
        byte[] bytes = new byte[Long.BYTES + key.length];
        LONGS.set(bytes, 0, prefix);
        System.arraycopy(key, 0, bytes, Long.BYTES, key.length);
        return bytes;
    }
}
