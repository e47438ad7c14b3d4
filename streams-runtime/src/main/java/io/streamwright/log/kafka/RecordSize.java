package io.streamwright.log.kafka;

import io.streamwright.bytes.Varints;
import java.nio.charset.StandardCharsets;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;

/**
 * Computes the uncompressed size of a record in Kafka's batch format (magic 2).
 *
 * <p>After the batch header, each record has a length, attributes, timestamp and offset deltas, and a length-prefixed
 * key, value and headers. Lengths and deltas are zigzag varints.
 */
final class RecordSize {
    static final int BATCH_HEADER = 61;
    private static final int ATTRIBUTES = 1;
    /** The producer's fixed estimate of a record's size without key, value and headers. */
    private static final int MAX_RECORD_OVERHEAD = 21;

    /** The most that a record without headers adds to a batch besides its key and value: also their lengths, and the header count. */
    static final int MAX_FRAMING = MAX_RECORD_OVERHEAD + 5 + 5 + 1;

    private RecordSize() {}

    /** Returns the size of a batch that holds this record alone. */
    static long inBatchOfItsOwn(byte @Nullable [] key, byte @Nullable [] value, Header[] headers) {
        long body = ATTRIBUTES + 2 + contents(key, value, headers);
        return BATCH_HEADER + varint(body) + body;
    }

    /** Returns the size estimate that a producer compares with {@code max.request.size}. */
    static long upperBound(byte @Nullable [] key, byte @Nullable [] value, Header[] headers) {
        return BATCH_HEADER + MAX_RECORD_OVERHEAD + contents(key, value, headers);
    }

    private static long contents(byte @Nullable [] key, byte @Nullable [] value, Header[] headers) {
        long bytes = field(key) + field(value) + varint(headers.length);
        for (Header header : headers) {
            bytes += field(header.key().getBytes(StandardCharsets.UTF_8)) + field(header.value());
        }
        return bytes;
    }

    private static long field(byte @Nullable [] bytes) {
        return bytes == null ? 1 : varint(bytes.length) + bytes.length;
    }

    private static int varint(long value) {
        return Varints.sizeOf(Varints.zigzag(value));
    }
}
