package io.streamwright.bytes;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;

/**
 * Variable-length integers: seven bits per byte, least significant first, with the top bit as continuation flag. They are unsigned, so a
 * format with negative numbers applies {@link #zigzag} first.
 */
public final class Varints {
    public static final int MAX_INT_BYTES = 5;
    public static final int MAX_LONG_BYTES = 10;

    private Varints() {}

    /** Maps 0, -1, 1, -2 and so on to 0, 1, 2, 3. */
    public static long zigzag(long value) {
        return (value << 1) ^ (value >> 63);
    }

    public static int sizeOf(long value) {
        return (63 - Long.numberOfLeadingZeros(value | 1)) / 7 + 1;
    }

    /** Writes a number, and returns the position after it. */
    public static int put(byte[] target, int position, long value) {
        long rest = value;
        int at = position;
        for (; (rest & ~0x7fL) != 0; rest >>>= 7) {
            target[at++] = (byte) (rest | 0x80);
        }
        target[at++] = (byte) rest;
        return at;
    }

    public static void write(ByteArrayOutputStream out, long value) {
        byte[] bytes = new byte[MAX_LONG_BYTES];
        out.write(bytes, 0, put(bytes, 0, value));
    }

    /**
     * Reads a number.
     *
     * @throws java.nio.BufferUnderflowException if the bytes end within it
     * @throws IllegalArgumentException if it has more than 64 bits
     */
    public static long read(ByteBuffer in) {
        long value = 0;
        for (int shift = 0; shift < Long.SIZE; shift += 7) {
            byte next = in.get();
            value |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return value;
            }
        }
        throw new IllegalArgumentException("a number has more than 64 bits");
    }

    /** Like {@link #read}, and undoes {@link #zigzag}. */
    public static long readSigned(ByteBuffer in) {
        long value = read(in);
        return (value >>> 1) ^ -(value & 1);
    }
}
