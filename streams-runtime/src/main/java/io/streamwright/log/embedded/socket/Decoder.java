package io.streamwright.log.embedded.socket;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.streamwright.bytes.FieldBytes;
import java.nio.ByteBuffer;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.jspecify.annotations.Nullable;

/**
 * Reads the fields that an {@link Encoder} wrote. Every length is checked before memory is allocated for it, and
 * malformed input throws {@link InvalidRequestException}. Not thread-safe.
 */
final class Decoder {
    /**
     * The maximum total number of collection elements in one request. Decoded elements take many times their encoded
     * size, so a byte limit alone would not protect the heap.
     */
    static final int MAX_REQUEST_ELEMENTS = 1 << 17;

    private final ByteBuffer buffer;
    private int elementsLeft;

    private Decoder(byte[] bytes, int maxElements) {
        this.buffer = ByteBuffer.wrap(bytes);
        this.elementsLeft = maxElements;
    }

    static Decoder ofRequest(byte[] bytes) {
        return new Decoder(bytes, MAX_REQUEST_ELEMENTS);
    }

    static Decoder ofResponse(byte[] bytes) {
        return new Decoder(bytes, Integer.MAX_VALUE);
    }

    int readInt() {
        require(Integer.BYTES);
        return buffer.getInt();
    }

    long readLong() {
        require(Long.BYTES);
        return buffer.getLong();
    }

    /**
     * Reads the number of elements of a collection, and checks it against the remaining bytes and the element limit.
     */
    int readCount() {
        int count = readInt();
        require(count);
        if (count > elementsLeft) {
            throw malformed("more than " + MAX_REQUEST_ELEMENTS + " elements");
        }
        elementsLeft -= count;
        return count;
    }

    byte @Nullable [] readNullableBytes() {
        int length = readInt();
        return length == -1 ? null : take(length);
    }

    byte[] readBytes() {
        return take(readInt());
    }

    String readString() {
        return new String(readBytes(), UTF_8);
    }

    private byte[] take(int length) {
        require(length);
        return FieldBytes.takeRequired(buffer, length);
    }

    private void require(int length) {
        if (length < 0 || length > buffer.remaining()) {
            throw malformed("a length of " + length + " with " + buffer.remaining() + " bytes left");
        }
    }

    boolean hasRemaining() {
        return buffer.hasRemaining();
    }

    /** Reads the last field of a request or response, and throws if any bytes follow it. */
    <T> T readLast(Codec<T> codec) {
        T value;
        try {
            value = codec.read(this);
        } catch (IllegalArgumentException invalid) {
            throw new InvalidRequestException("invalid value in a frame: " + invalid.getMessage(), invalid);
        }
        if (hasRemaining()) {
            throw malformed(buffer.remaining() + " bytes after the last field");
        }
        return value;
    }

    private InvalidRequestException malformed(String problem) {
        return new InvalidRequestException("malformed frame at byte " + buffer.position() + ": " + problem);
    }
}
