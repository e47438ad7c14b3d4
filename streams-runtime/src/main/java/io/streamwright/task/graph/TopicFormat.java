package io.streamwright.task.graph;

import io.streamwright.log.LogRecord;
import io.streamwright.processor.api.Record;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.jspecify.annotations.Nullable;

/** Converts the records of a repartition topic as its sink and its source do. Confined to the task's thread. */
public final class TopicFormat {
    private final String topic;
    private final OutputFormat keysOut;
    private final OutputFormat valuesOut;
    private final InputFormat keysIn;
    private final InputFormat valuesIn;

    TopicFormat(String topic, OutputFormat keysOut, OutputFormat valuesOut, InputFormat keysIn, InputFormat valuesIn) {
        this.topic = topic;
        this.keysOut = keysOut;
        this.valuesOut = valuesOut;
        this.keysIn = keysIn;
        this.valuesIn = valuesIn;
    }

    /** Serializes a key and a value. The result has the headers that the serializers add. */
    public LogRecord write(Object key, Object value) {
        var record = new Record<>(key, value, 0, new RecordHeaders());
        byte[] keyBytes = keysOut.serialize(topic, record, key);
        byte[] ownKey = keyBytes == null ? null : keyBytes.clone(); // a serializer may reuse its array
        return new LogRecord(-1, 0, ownKey, valuesOut.serialize(topic, record, value), record.headerArray());
    }

    public Record<@Nullable Object, @Nullable Object> read(LogRecord written) {
        Headers headers = new RecordHeaders(written.headers());
        return new Record<@Nullable Object, @Nullable Object>(
                keysIn.deserialize(topic, headers, written.key()),
                valuesIn.deserialize(topic, headers, written.value()),
                0);
    }
}
