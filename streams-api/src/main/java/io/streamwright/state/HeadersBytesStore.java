package io.streamwright.state;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Marks a bytes store whose values are prefixed with headers (KIP-1271). The layout is the size of the headers as a
 * varint, the headers, and the value in its format without headers. Empty headers take a single zero byte.
 */
public interface HeadersBytesStore {

    /** Prefixes a serialized timestamped value or session aggregate with empty headers. Returns null for null. */
    static byte @Nullable [] convertToHeaderFormat(byte @Nullable [] value) {
        return value == null
                ? null
                : ByteBuffer.allocate(1 + value.length).put((byte) 0).put(value).array();
    }

    /** Prefixes a serialized plain value with empty headers and the timestamp -1. Returns null for null. */
    static byte @Nullable [] convertFromPlainToHeaderFormat(byte @Nullable [] value) {
        if (value == null) {
            return null;
        }
        byte[] converted = new byte[1 + Long.BYTES + value.length];
        Arrays.fill(converted, 1, 1 + Long.BYTES, (byte) -1);
        System.arraycopy(value, 0, converted, 1 + Long.BYTES, value.length);
        return converted;
    }
}
