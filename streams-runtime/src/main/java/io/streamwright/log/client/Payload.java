package io.streamwright.log.client;

import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/** Measures the content of serialized records. */
public final class Payload {
    private Payload() {}

    /** Returns the size of a record's key, value and headers. Reading a fetched header also releases the buffer that it was parsed from. */
    public static long bytesOf(byte @Nullable [] key, byte @Nullable [] value, Header[] headers) {
        long bytes = length(key) + length(value);
        for (Header header : headers) {
            bytes += header.key().length() + length(header.value());
        }
        return bytes;
    }

    private static long length(byte @Nullable [] data) {
        return data == null ? 0 : data.length;
    }
}
