package io.streamwright.log.embedded.socket;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.streamwright.bytes.FieldBytes;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Serializes the fields of a request or response for the embedded log's socket. Numbers are big-endian. Not
 * thread-safe.
 */
final class Encoder {
    private ByteBuffer buffer = ByteBuffer.allocate(256);

    void writeInt(int value) {
        roomFor(Integer.BYTES).putInt(value);
    }

    void writeLong(long value) {
        roomFor(Long.BYTES).putLong(value);
    }

    /** Writes the length, which is -1 for null, and the bytes. */
    void writeBytes(byte @Nullable [] bytes) {
        FieldBytes.put(roomFor(Math.addExact(Integer.BYTES, bytes == null ? 0 : bytes.length)), bytes);
    }

    void writeString(String text) {
        writeBytes(text.getBytes(UTF_8));
    }

    private ByteBuffer roomFor(int bytes) {
        if (buffer.remaining() < bytes) {
            buffer = ByteBuffer.allocate(Math.addExact(buffer.capacity(), Math.max(buffer.capacity(), bytes)))
                    .put(buffer.flip());
        }
        return buffer;
    }

    int sizeBytes() {
        return buffer.position();
    }

    byte[] toBytes() {
        return Arrays.copyOf(buffer.array(), buffer.position());
    }
}
