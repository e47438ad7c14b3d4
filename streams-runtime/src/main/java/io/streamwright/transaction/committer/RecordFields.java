package io.streamwright.transaction.committer;

import io.streamwright.log.LogRecord;
import java.nio.ByteBuffer;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.jspecify.annotations.Nullable;

/** Writes and reads the key, value and headers of a record in a chunk of a {@link RecordBuffer}. */
final class RecordFields {
    static final int MIN_BYTES = 3 * Integer.BYTES;

    private static final int NULL = -1;

    private RecordFields() {}

    static int sizeOf(byte @Nullable [] key, byte @Nullable [] value, Header[] headers) {
        int bytes = MIN_BYTES + length(key) + length(value);
        for (Header header : headers) {
            bytes += 2 * Integer.BYTES + Character.BYTES * header.key().length() + length(header.value());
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
            put(out, header.key());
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

    private static void put(ByteBuffer out, String text) {
        out.putInt(text.length());
        for (int index = 0; index < text.length(); index++) {
            out.putChar(text.charAt(index));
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
            char[] key = new char[in.getInt()];
            for (int at = 0; at < key.length; at++) {
                key[at] = in.getChar();
            }
            headers[index] = new RecordHeader(new String(key), bytes(in));
        }
        return headers;
    }

    static void skipAll(ByteBuffer in) {
        skip(in, Byte.BYTES);
        skip(in, Byte.BYTES);
        for (int left = in.getInt(); left > 0; left--) {
            skip(in, Character.BYTES);
            skip(in, Byte.BYTES);
        }
    }

    private static void skip(ByteBuffer in, int elementBytes) {
        int length = Math.max(0, in.getInt());
        in.position(in.position() + length * elementBytes);
    }
}
