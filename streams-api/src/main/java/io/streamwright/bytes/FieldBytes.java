package io.streamwright.bytes;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hasher;
import com.google.common.io.ByteArrayDataOutput;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.jspecify.annotations.Nullable;

/**
 * Writes and reads byte arrays, UTF-8 texts and headers. Each has its length or count before it (4); null is -1. Reading throws a {@link
 * BufferUnderflowException} for a length that cannot be, before it allocates anything.
 */
public final class FieldBytes {
    private static final int NULL = -1;

    private FieldBytes() {}

    public static void write(ByteArrayDataOutput out, byte @Nullable [] bytes) {
        out.writeInt(bytes == null ? NULL : bytes.length);
        if (bytes != null) {
            out.write(bytes);
        }
    }

    public static void write(ByteArrayDataOutput out, Header[] headers) {
        out.writeInt(headers.length);
        for (Header header : headers) {
            writeText(out, header.key());
            write(out, header.value());
        }
    }

    public static void writeText(ByteArrayDataOutput out, String text) {
        write(out, text.getBytes(UTF_8));
    }

    public static ByteBuffer put(ByteBuffer out, byte @Nullable [] bytes) {
        return bytes == null ? out.putInt(NULL) : out.putInt(bytes.length).put(bytes);
    }

    /** Adds an array to a hash, which has its numbers in little-endian order. */
    public static Hasher hash(Hasher hasher, byte @Nullable [] bytes) {
        return bytes == null ? hasher.putInt(NULL) : hasher.putInt(bytes.length).putBytes(bytes);
    }

    public static byte @Nullable [] readBytes(ByteBuffer in) {
        return take(in, in.getInt());
    }

    /** Like {@link #readBytes}, where null cannot be. */
    public static byte[] readRequired(ByteBuffer in) {
        return takeRequired(in, in.getInt());
    }

    /** Reads an array whose length has been read, in whichever encoding. */
    public static byte @Nullable [] take(ByteBuffer in, long length) {
        return length == NULL ? null : takeRequired(in, length);
    }

    /** Like {@link #take}, where null cannot be. */
    public static byte[] takeRequired(ByteBuffer in, long length) {
        byte[] bytes = new byte[checked(in, length)];
        in.get(bytes);
        return bytes;
    }

    /** Returns a length, or a count of elements that have at least one byte each. */
    public static int checked(ByteBuffer in, long length) {
        if (length < 0 || length > in.remaining()) {
            throw new BufferUnderflowException();
        }
        return (int) length;
    }

    public static String readText(ByteBuffer in) {
        return new String(readRequired(in), UTF_8);
    }

    /** Takes a count of -1, which Kafka Streams writes, for none. */
    public static Header[] readHeaders(ByteBuffer in) {
        int count = in.getInt();
        Header[] headers = new Header[count == NULL ? 0 : checked(in, count)];
        for (int index = 0; index < headers.length; index++) {
            headers[index] = new RecordHeader(readText(in), readBytes(in));
        }
        return headers;
    }

    /** Reads a count (4), and that many elements. */
    public static <T> List<T> readList(ByteBuffer in, Function<ByteBuffer, T> element) {
        List<T> all = new ArrayList<>();
        for (int left = in.getInt(); left > 0; left--) {
            all.add(element.apply(in));
        }
        return all;
    }
}
