package io.streamwright.replacement.processor;

import io.streamwright.processor.RecordContext;
import io.streamwright.processor.api.RecordMetadata;
import org.apache.kafka.common.header.Headers;
import org.jspecify.annotations.Nullable;

/** A record context for tests to create, such as those of a {@code TopicNameExtractor}. The engine does not use it. */
public record ProcessorRecordContext(
        long timestamp,
        long offset,
        int partition,
        String topic,
        Headers headers,
        byte @Nullable [] sourceRawKey,
        byte @Nullable [] sourceRawValue)
        implements RecordContext, RecordMetadata {

    /** Creates a context without the bytes of the source record. */
    public ProcessorRecordContext(long timestamp, long offset, int partition, String topic, Headers headers) {
        this(timestamp, offset, partition, topic, headers, null, null);
    }
}
