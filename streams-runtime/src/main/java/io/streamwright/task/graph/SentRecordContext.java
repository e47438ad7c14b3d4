package io.streamwright.task.graph;

import io.streamwright.log.LogRecord;
import io.streamwright.processor.RecordContext;
import io.streamwright.processor.api.Record;
import io.streamwright.processor.api.RecordMetadata;
import org.apache.kafka.common.header.Headers;
import org.jspecify.annotations.Nullable;

/**
 * The context passed to a topic name extractor: the position of the input record, with the timestamp and headers of the
 * output record. Valid only during the call.
 */
record SentRecordContext(Cursor cursor, Record<?, ?> record) implements RecordContext {
    @Override
    public @Nullable String topic() {
        return cursor.recordMetadata().map(RecordMetadata::topic).orElse(null);
    }

    @Override
    public int partition() {
        return cursor.recordMetadata().map(RecordMetadata::partition).orElse(-1);
    }

    @Override
    public long offset() {
        return cursor.recordMetadata().map(RecordMetadata::offset).orElse(-1L);
    }

    @Override
    public long timestamp() {
        return record.timestamp();
    }

    @Override
    public Headers headers() {
        return record.headers();
    }

    @Override
    public byte @Nullable [] sourceRawKey() {
        LogRecord raw = raw();
        return raw == null ? null : raw.key();
    }

    @Override
    public byte @Nullable [] sourceRawValue() {
        LogRecord raw = raw();
        return raw == null ? null : raw.value();
    }

    /**
     * Returns the serialized input record; null if there is none, or if the output is a cached or buffered result,
     * whose input bytes are not kept.
     */
    private @Nullable LogRecord raw() {
        return cursor.elsewhere() == null ? cursor.raw() : null;
    }
}
