package io.streamwright.task.output;

import java.util.Arrays;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.jspecify.annotations.Nullable;

/**
 * A serialized output record, with the arguments of {@link Output#send}.
 *
 * @param origin what produced the record, for handling its rejection
 */
@SuppressWarnings("ArrayRecordComponent") // serialized bytes, never compared
public record OutputRecord<O>(
        String topic,
        @Nullable Integer partition,
        long timestamp,
        byte @Nullable [] key,
        byte @Nullable [] value,
        Header[] headers,
        O origin) {

    /** Returns a copy that shares no bytes with this record. */
    OutputRecord<O> copy() {
        return new OutputRecord<>(topic, partition, timestamp, copy(key), copy(value), copy(headers), origin);
    }

    private static byte @Nullable [] copy(byte @Nullable [] data) {
        return data == null ? null : data.clone();
    }

    private static Header[] copy(Header[] headers) {
        if (headers.length == 0) {
            return headers;
        }
        Header[] copies = new Header[headers.length];
        Arrays.setAll(copies, index -> new RecordHeader(headers[index].key(), copy(headers[index].value())));
        return copies;
    }
}
