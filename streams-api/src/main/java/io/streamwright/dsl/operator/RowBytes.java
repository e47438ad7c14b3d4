package io.streamwright.dsl.operator;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import com.google.common.io.ByteArrayDataOutput;
import java.nio.ByteBuffer;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.jspecify.annotations.Nullable;

/** Writes and reads the byte arrays and headers in a stored row. Each has its length or count before it (4); null is -1. */
public final class RowBytes {
    private RowBytes() {}

    public static void write(ByteArrayDataOutput out, byte @Nullable [] bytes) {
        out.writeInt(bytes == null ? -1 : bytes.length);
        if (bytes != null) {
            out.write(bytes);
        }
    }

    public static void write(ByteArrayDataOutput out, Header[] headers) {
        out.writeInt(headers.length);
        for (Header header : headers) {
            write(out, header.key().getBytes(UTF_8));
            write(out, header.value());
        }
    }

    public static byte @Nullable [] readBytes(ByteBuffer in) {
        int length = in.getInt();
        if (length < 0) {
            return null;
        }
        byte[] bytes = new byte[length];
        in.get(bytes);
        return bytes;
    }

    public static String readText(ByteBuffer in) {
        return new String(requireNonNull(readBytes(in)), UTF_8);
    }

    public static Header[] readHeaders(ByteBuffer in) {
        Header[] headers = new Header[in.getInt()];
        for (int index = 0; index < headers.length; index++) {
            headers[index] = new RecordHeader(readText(in), readBytes(in));
        }
        return headers;
    }
}
