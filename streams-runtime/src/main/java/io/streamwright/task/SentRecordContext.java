package io.streamwright.task;

import io.streamwright.log.LogRecord;
import io.streamwright.processor.RecordContext;
import io.streamwright.processor.api.Record;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.header.Headers;
import org.jspecify.annotations.Nullable;

/**
 * The context passed to a topic name extractor: the position of the input record, with the timestamp and headers of the
 * output record. Valid only during the call.
 */
record SentRecordContext(Cursor cursor, Record<?, ?> record) implements RecordContext {
    @Override
    public @Nullable String topic() {
        TopicPartition source = cursor.partition();
        return source == null ? null : source.topic();
    }

    @Override
    public int partition() {
        TopicPartition source = cursor.partition();
        return source == null ? -1 : source.partition();
    }

    @Override
    public long offset() {
        return cursor.offset();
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
        LogRecord raw = cursor.raw();
        return raw == null ? null : raw.key();
    }

    @Override
    public byte @Nullable [] sourceRawValue() {
        LogRecord raw = cursor.raw();
        return raw == null ? null : raw.value();
    }
}
