package io.streamwright.transaction.committer;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.streamwright.log.LogRecord;
import java.nio.ByteBuffer;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.jspecify.annotations.Nullable;

/** Writes and reads the key, value and headers of a record in a chunk of a {@link RecordBuffer}. */
final class RecordFields {
    static final int MIN_BYTES = 3 * Integer.BYTES;

    private static final int NULL = -1;
    private static final int MAX_BYTES_PER_CHAR = 3;

    private RecordFields() {}

    static int maxSizeOf(byte @Nullable [] key, byte @Nullable [] value, Header[] headers) {
        int bytes = MIN_BYTES + length(key) + length(value);
        for (Header header : headers) {
            bytes += 2 * Integer.BYTES + MAX_BYTES_PER_CHAR * header.key().length() + length(header.value());
        }
        return bytes;
    }

    private static int length(byte @Nullable [] field) {
        return field == null ? 0 : field.length;
    }

    static void put(ByteBuffer out, byte @Nullable [] key, byte @Nullable [] value, Header[] headers) {
        put(out, key);
        put(out, value);
        out.putInt(headers.length);
        for (Header header : headers) {
            put(out, header.key().getBytes(UTF_8));
            put(out, header.value());
        }
    }

    private static void put(ByteBuffer out, byte @Nullable [] field) {
        if (field == null) {
            out.putInt(NULL);
        } else {
            out.putInt(field.length).put(field);
        }
    }

    static byte @Nullable [] bytes(ByteBuffer in) {
        int length = in.getInt();
        if (length == NULL) {
            return null;
        }
        byte[] field = new byte[length];
        in.get(field);
        return field;
    }

    static Header[] headers(ByteBuffer in) {
        int count = in.getInt();
        Header[] headers = count == 0 ? LogRecord.NO_HEADERS : new Header[count];
        for (int index = 0; index < count; index++) {
            headers[index] = new RecordHeader(new String(requireNonNull(bytes(in)), UTF_8), bytes(in));
        }
        return headers;
    }

    static void skipAll(ByteBuffer in) {
        skip(in);
        skip(in);
        for (int left = in.getInt(); left > 0; left--) {
            skip(in);
            skip(in);
        }
    }

    private static void skip(ByteBuffer in) {
        int length = Math.max(0, in.getInt());
        in.position(in.position() + length);
    }
}
