package io.streamwright.task.graph;

import io.streamwright.log.LogRecord;
import io.streamwright.processor.RecordContext;
import io.streamwright.processor.api.Record;
import io.streamwright.processor.api.RecordMetadata;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.jspecify.annotations.Nullable;

/** Describes the record that a task was processing at one moment. Public, because programs read it by reflection. */
public final class RecordSnapshot implements RecordContext, RecordMetadata {
    private final Optional<RecordMetadata> origin;
    private final @Nullable String topic;
    private final long timestamp;
    private final @Nullable Record<?, ?> record;
    private final @Nullable LogRecord raw;

    RecordSnapshot(Cursor cursor, UnaryOperator<String> declaredName) {
        this.origin = cursor.recordMetadata();
        this.topic = origin.map(RecordMetadata::topic).map(declaredName).orElse(null);
        this.timestamp = cursor.timestamp();
        this.record = cursor.record();
        this.raw = cursor.elsewhere() == null ? cursor.raw() : null; // a buffered result has lost its input's bytes
    }

    @Override
    @SuppressWarnings("NullAway") // null without an input record, as RecordContext declares
    public String topic() {
        return topic;
    }

    @Override
    public int partition() {
        return origin.isPresent() ? origin.get().partition() : -1;
    }

    @Override
    public long offset() {
        return origin.isPresent() ? origin.get().offset() : -1;
    }

    @Override
    public long timestamp() {
        return timestamp;
    }

    @Override
    public Headers headers() {
        return record != null
                ? record.headers()
                : new RecordHeaders(raw == null ? LogRecord.NO_HEADERS : raw.headers());
    }

    @Override
    public byte @Nullable [] sourceRawKey() {
        return raw == null ? null : raw.key();
    }

    @Override
    public byte @Nullable [] sourceRawValue() {
        return raw == null ? null : raw.value();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof RecordSnapshot that && origin.equals(that.origin);
    }

    @Override
    public int hashCode() {
        return origin.hashCode();
    }

    @Override
    public String toString() {
        return "topic=" + topic() + " partition=" + partition() + " offset=" + offset() + " timestamp=" + timestamp;
    }
}
