package io.streamwright.log.embedded.batch;

/** Variable-length integers: seven bits per byte, least significant first, with the top bit as continuation flag. */
final class Varints {
    static final int MAX_INT_BYTES = 5;

    static final int MAX_LONG_BYTES = 10;

    private Varints() {}

    /** Writes a non-negative varint and returns the position after it. */
    static int putUnsigned(byte[] target, int position, int value) {
        int rest = value;
        int at = position;
        while ((rest & ~0x7f) != 0) {
            target[at++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        target[at++] = (byte) rest;
        return at;
    }

    /** Writes a zigzag varint and returns the position after it. */
    static int putSigned(byte[] target, int position, long value) {
        long rest = (value << 1) ^ (value >> 63);
        int at = position;
        while ((rest & ~0x7fL) != 0) {
            target[at++] = (byte) (rest | 0x80);
            rest >>>= 7;
        }
        target[at++] = (byte) rest;
        return at;
    }

    /** Returns how many bytes {@link #putUnsigned} writes. */
    static int sizeOfUnsigned(int value) {
        return (31 - Integer.numberOfLeadingZeros(value | 1)) / 7 + 1;
    }
}
