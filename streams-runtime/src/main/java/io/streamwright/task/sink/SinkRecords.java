package io.streamwright.task.sink;

import io.streamwright.processor.api.Record;
import io.streamwright.topology.RawInput;
import org.apache.kafka.common.header.Headers;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.apache.kafka.common.serialization.Deserializer;
import org.jspecify.annotations.Nullable;

/**
 * Deserializes the records of a sink's topic. The source leaves that to the sink, which must report an unreadable record
 * only after the records before it are written.
 */
public record SinkRecords<K extends @Nullable Object, V extends @Nullable Object>(
        Deserializer<K> keys, Deserializer<V> values) {
    @SuppressWarnings("NullAway") // a key or value is null only if the stream's was
    Unwritten.Entry<K, V> read(String topic, RawInput raw) {
        try {
            Headers headers = new RecordHeaders(raw.headers());
            K key = raw.key() == null ? null : keys.deserialize(topic, headers, raw.key());
            V value = raw.value() == null ? null : values.deserialize(topic, headers, raw.value());
            return new Unwritten.Entry<>(raw, new Record<>(key, value, raw.timestamp(), headers), null);
        } catch (Exception e) { // also checked ones, which other languages throw undeclared
            return new Unwritten.Entry<>(raw, null, e);
        }
    }
}
