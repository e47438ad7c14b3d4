package io.streamwright.store.committed;

import io.streamwright.bytes.FieldBytes;
import io.streamwright.bytes.Varints;
import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.jspecify.annotations.Nullable;

/**
 * Encodes the headers that precede a stored value, in the format of Kafka Streams (KIP-1271).
 *
 * <p>The total size in bytes and the header count are followed, for each header, by key length, key, value length (-1
 * for null) and value. All numbers are zigzag varints. Empty headers are encoded as just a total size of zero.
 */
public final class HeaderBytes {
    private static final Header[] NONE = {};

    private HeaderBytes() {}

    /** Returns the encoded headers followed by the value. */
    public static byte[] before(Header[] headers, byte[] value) {
        byte[] laidOut = bytes(headers);
        ByteArrayOutputStream out = new ByteArrayOutputStream(1 + laidOut.length + value.length);
        putVarint(out, laidOut.length);
        out.writeBytes(laidOut);
        out.writeBytes(value);
        return out.toByteArray();
    }

    private static byte[] bytes(Header[] headers) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        if (headers.length > 0) {
            putVarint(out, headers.length);
        }
        for (Header header : headers) {
            put(out, header.key().getBytes(StandardCharsets.UTF_8));
            put(out, header.value());
        }
        return out.toByteArray();
    }

    private static void put(ByteArrayOutputStream out, byte @Nullable [] part) {
        putVarint(out, part == null ? -1 : part.length);
        if (part != null) {
            out.writeBytes(part);
        }
    }

    private static void putVarint(ByteArrayOutputStream out, int number) {
        Varints.write(out, Varints.zigzag(number));
    }

    /** Returns the headers of a stored value, in their order. */
    public static Header[] of(byte[] stored) {
        ByteBuffer buffer = ByteBuffer.wrap(stored);
        if (size(buffer, stored) == 0) {
            return NONE;
        }
        Header[] headers = new Header[FieldBytes.checked(buffer, Varints.readSigned(buffer))];
        for (int index = 0; index < headers.length; index++) {
            byte[] key = FieldBytes.takeRequired(buffer, Varints.readSigned(buffer));
            byte[] value = FieldBytes.take(buffer, Varints.readSigned(buffer));
            headers[index] = new RecordHeader(new String(key, StandardCharsets.UTF_8), value);
        }
        return headers;
    }

    /** Returns the index of the first byte after the headers. */
    static int end(byte[] stored) {
        ByteBuffer buffer = ByteBuffer.wrap(stored);
        int size = size(buffer, stored);
        return buffer.position() + size;
    }

    private static int size(ByteBuffer buffer, byte[] stored) {
        try {
            return FieldBytes.checked(buffer, Varints.readSigned(buffer));
        } catch (BufferUnderflowException | IllegalArgumentException e) {
            throw new StoreInvariantException(
                    "a stored value of " + stored.length
                            + " bytes does not begin with the size of its headers: it was written by a store without headers, or is damaged");
        }
    }
}
