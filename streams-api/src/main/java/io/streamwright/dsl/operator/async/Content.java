package io.streamwright.dsl.operator.async;

import com.google.common.io.ByteArrayDataOutput;
import io.streamwright.bytes.FieldBytes;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/** The serialized key, value and headers of a record. They are stored in that order, as {@link FieldBytes}. */
@SuppressWarnings("ArrayRecordComponent") // compared by isSameAs
record Content(byte @Nullable [] key, byte @Nullable [] value, Header[] headers) {
    static Content read(ByteBuffer in) {
        return new Content(FieldBytes.readBytes(in), FieldBytes.readBytes(in), FieldBytes.readHeaders(in));
    }

    void write(ByteArrayDataOutput out) {
        FieldBytes.write(out, key);
        FieldBytes.write(out, value);
        FieldBytes.write(out, headers);
    }

    Content withHeaders(Header[] newHeaders) {
        return new Content(key, value, newHeaders);
    }

    boolean isSameAs(Content other) {
        return Arrays.equals(key, other.key)
                && Arrays.equals(value, other.value)
                && Arrays.equals(headers, other.headers);
    }

    int sizeBytes() {
        int size = length(key) + length(value);
        for (Header header : headers) {
            size += header.key().length() + length(header.value());
        }
        return size;
    }

    private static int length(byte @Nullable [] bytes) {
        return bytes == null ? 0 : bytes.length;
    }
}
