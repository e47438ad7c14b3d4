package io.streamwright.task.input;

import io.streamwright.log.client.Payload;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/** Estimates the heap size of serialized records, for the limits of buffers. */
public final class RecordBytes {
    /**
     * The estimated heap overhead of each record and each record header: the object itself, the JVM headers of its two
     * arrays and the reference to it.
     */
    private static final int OVERHEAD_BYTES = 80;

    private RecordBytes() {}

    public static long of(byte @Nullable [] key, byte @Nullable [] value, Header[] headers) {
        return overhead(headers) + payload(key, value, headers);
    }

    static long overhead(Header[] headers) {
        return OVERHEAD_BYTES * (1L + headers.length);
    }

    /** Returns the size of a record's key, value and headers alone. */
    public static long payload(byte @Nullable [] key, byte @Nullable [] value, Header[] headers) {
        return Payload.bytesOf(key, value, headers);
    }
}
